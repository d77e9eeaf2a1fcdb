using Slipway.Core.Maintenance;

namespace Slipway.Core.Daemon;

/// <summary>Decides for each machine in maintenance mode whether it is installed now, waits, or is refused.</summary>
internal sealed class ReinstallScheduler
{
    private const string Summary = "install the machine in maintenance mode";
    private const string NeedsWindow = "its plan has an upgrade or a reboot, which waits for a maintenance window";

    /// <summary>
    /// How often to check a machine that waits for an approval. The machine may generate a new key, which no watch reports, and the plan
    /// must have the fingerprint that its console shows.
    /// </summary>
    private static readonly TimeSpan s_keyInterval = TimeSpan.FromMinutes(1);

    private readonly DaemonRecord _record;
    private readonly DateTimeOffset _now;
    private readonly HashSet<string> _names;
    private readonly List<ReinstallRequest> _requests = [];
    private readonly List<HeldRepair> _held = [];
    private readonly Dictionary<string, string> _uuids = [];
    private DateTimeOffset? _windowOpens;

    public ReinstallScheduler(IReadOnlyList<Reinstall> found, DaemonRecord record, ClusterSpec spec, DateTimeOffset now)
    {
        _record = record;
        _now = now;
        _names = [.. found.Select(reinstall => reinstall.Node)];
        _held.AddRange(found.OfType<Reinstall.Refused>().Select(one => new HeldRepair(one.Node, Summary, HeldKind.Operator, one.Reason)));
        foreach (var unseen in found.OfType<Reinstall.Unseen>())
        {
            _held.Add(new(unseen.Node, Summary, HeldKind.Waiting, unseen.Reason));
            _requests.AddRange(record.Reinstalls.Where(request => request.Node == unseen.Node));
        }

        foreach (var reinstall in found.OfType<Reinstall.Prepared>().Select(RequireApprovalAfterFailure))
        {
            RememberUuid(reinstall, spec);
            Schedule(reinstall, spec);
        }
    }

    /// <summary>The reinstall that may run now. There is at most one per round.</summary>
    public Reinstall.Prepared? Due { get; private set; }

    /// <summary>False if the record needs no update, as in nearly every check.</summary>
    public bool ChangesRecord =>
        _uuids.Count > 0 || _requests.Count > 0 || _record.Reinstalls.Count > 0 || _record.Approvals.Any(HasExpired);

    public DaemonRecord Into(DaemonRecord record) =>
        record with
        {
            Reinstalls = _requests,
            Uuids = _uuids.UnionBy(record.Uuids, pair => pair.Key).ToDictionary(),
            Approvals = [.. record.Approvals.Where(approval => !HasExpired(approval))],
        };

    /// <summary>
    /// Adds the blank nodes to the state. Their entries replace those from the general repair rules, which always leave an install to an
    /// operator.
    /// </summary>
    public RepairState Into(RepairState state) =>
        state with
        {
            Approvals = [.. _requests.Where(request => !IsApproved(request))],
            Held = [.. _held, .. state.Held.Where(held => !_names.Contains(held.Target))],
            NextTry = new[] { state.NextTry, _windowOpens, _requests.Count > 0 ? _now + s_keyInterval : null }.Min(),
        };

    /// <summary>
    /// Saves the machine's UUID if the spec has no identity for the node. The install deletes the Kubernetes Node, which is the other
    /// source of that UUID.
    /// </summary>
    private void RememberUuid(Reinstall.Prepared reinstall, ClusterSpec spec)
    {
        var name = reinstall.Request.Node;
        if (spec.Nodes.First(node => node.Name == name).Identity.IsEmpty && reinstall.Departure.Node.Identity.Uuid is { } uuid)
        {
            _uuids[name] = uuid;
        }
    }

    /// <summary>
    /// Selects the reinstall to run now, or postpones it until it is approved and any required maintenance window is open.
    /// </summary>
    private void Schedule(Reinstall.Prepared reinstall, ClusterSpec spec)
    {
        var request = reinstall.Request;
        var closedUntil = reinstall.Plan.Actions.Any(RepairRules.Disturbs) ? Disruptions.ClosedUntil(spec.MaintenanceWindows, _now) : null;
        if (closedUntil is { } time)
        {
            var warning = FormattableString.Invariant($"{NeedsWindow}; approve it from {time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
            request = request with { Plan = [.. request.Plan, ReinstallRequest.WarningLabel + warning] };
        }

        if (reinstall.NeedsApproval)
        {
            var known = _record.Reinstalls.FirstOrDefault(other => other.Digest == request.Digest);
            _requests.Add(request with { Since = known?.Since ?? _now });
            if (!IsApproved(request))
            {
                Hold(request, HeldKind.Operator, $"needs an approval, because {request.Reason}: {request.ToCommand()}");
                return;
            }
        }

        if (closedUntil is { } opens)
        {
            _windowOpens = opens;
            Hold(request, HeldKind.Window, NeedsWindow);
            return;
        }

        Due ??= reinstall;
    }

    private bool HasExpired(ReinstallApproval approval) => approval.HasExpired(_now);

    private bool IsApproved(ReinstallRequest request) => _record.Approvals.Any(approval => approval.Allows(request, _now));

    private void Hold(ReinstallRequest request, HeldKind kind, string reason) => _held.Add(new(request.Node, Summary, kind, reason));

    /// <summary>
    /// Requires an approval while the node's repairs are backing off or stopped after a failure. An operator's approval overrides both.
    /// </summary>
    private Reinstall.Prepared RequireApprovalAfterFailure(Reinstall.Prepared reinstall)
    {
        var failure = _record.Failures.FirstOrDefault(one => one.Target == reinstall.Node && (one.IsStopped || one.NextTry > _now));
        if (reinstall.NeedsApproval || failure is null)
        {
            return reinstall;
        }

        var request = reinstall.Request with { Reason = $"an earlier repair of it went wrong ({failure.Message})" };
        return reinstall with { NeedsApproval = true, Request = request };
    }
}
