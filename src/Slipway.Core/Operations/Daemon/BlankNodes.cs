using Slipway.Core.Maintenance;

namespace Slipway.Core.Daemon;

/// <summary>Sorts the machines in maintenance mode: one to install now, those that wait for approval, and those that get nothing.</summary>
internal sealed class BlankNodes
{
    private const string Summary = "install the machine in maintenance mode";
    private const string NeedsWindow = "its plan has an upgrade or a reboot, which waits for a maintenance window";

    /// <summary>No watch tells when a waiting machine makes a new key, and the operator reads that one from its console.</summary>
    private static readonly TimeSpan s_keyInterval = TimeSpan.FromMinutes(1);

    private readonly DaemonRecord _record;
    private readonly DateTimeOffset _now;
    private readonly HashSet<string> _names;
    private readonly List<ReinstallRequest> _requests = [];
    private readonly List<HeldRepair> _held = [];
    private readonly Dictionary<string, string> _uuids = [];
    private DateTimeOffset? _opens;

    public BlankNodes(IReadOnlyList<Reinstall> found, DaemonRecord record, ClusterSpec spec, DateTimeOffset now)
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

        foreach (var reinstall in found.OfType<Reinstall.Prepared>().Select(AfterFailure))
        {
            var request = reinstall.Request;
            if (spec.Nodes.First(node => node.Name == request.Node).Identity.IsEmpty && reinstall.Departure.Node.Identity.Uuid is { } uuid)
            {
                _uuids[request.Node] = uuid;
            }

            var closedUntil = reinstall.Plan.Actions.Any(RepairRules.Disturbs)
                ? Disruptions.ClosedUntil(spec.MaintenanceWindows, now)
                : null;
            if (closedUntil is { } time)
            {
                var warning = FormattableString.Invariant($"warning: {NeedsWindow}; approve it from {time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
                request = request with { Plan = [.. request.Plan, warning] };
            }

            if (reinstall.NeedsApproval)
            {
                var known = record.Reinstalls.FirstOrDefault(other => other.Digest == request.Digest);
                _requests.Add(request with { Since = known?.Since ?? now });
            }

            if (reinstall.NeedsApproval && !IsApproved(request))
            {
                Hold(request, HeldKind.Operator, $"needs an approval, because {request.Reason}: {request.ToCommand()}");
            }
            else if (closedUntil is { } opens)
            {
                _opens = opens;
                Hold(request, HeldKind.Window, NeedsWindow);
            }
            else
            {
                Due ??= reinstall;
            }
        }
    }

    /// <summary>One at a time; the next round finds the next.</summary>
    public Reinstall.Prepared? Due { get; }

    /// <summary>False when there is nothing to tell or to clear away, as in nearly every check.</summary>
    public bool ChangesRecord =>
        _uuids.Count > 0 || _requests.Count > 0 || _record.Reinstalls.Count > 0 || _record.Approvals.Any(HasExpired);

    public DaemonRecord Into(DaemonRecord record) =>
        record with
        {
            Reinstalls = _requests,
            Uuids = _uuids.UnionBy(record.Uuids, pair => pair.Key).ToDictionary(),
            Approvals = [.. record.Approvals.Where(approval => !HasExpired(approval))],
        };

    /// <summary>Replaces what the state says of these nodes: it takes their install for an operator's job.</summary>
    public RepairState Into(RepairState state) =>
        state with
        {
            Approvals = [.. _requests.Where(request => !IsApproved(request))],
            Held = [.. _held, .. state.Held.Where(held => !_names.Contains(held.Target))],
            NextTry = new[] { state.NextTry, _opens, _requests.Count > 0 ? _now + s_keyInterval : null }.Min(),
        };

    private bool HasExpired(ReinstallApproval approval) => approval.HasExpired(_now);

    private bool IsApproved(ReinstallRequest request) => _record.Approvals.Any(approval => approval.Allows(request, _now));

    private void Hold(ReinstallRequest request, HeldKind kind, string reason) => _held.Add(new(request.Node, Summary, kind, reason));

    /// <summary>An automatic install backs off and stops like any repair. An operator's approval goes ahead of both.</summary>
    private Reinstall.Prepared AfterFailure(Reinstall.Prepared reinstall) =>
        !reinstall.NeedsApproval
        && _record.Failures.FirstOrDefault(one => one.Target == reinstall.Node && (one.IsStopped || one.NextTry > _now)) is { } failure
            ? reinstall with
            {
                NeedsApproval = true,
                Request = reinstall.Request with { Reason = $"an earlier repair of it went wrong ({failure.Message})" },
            }
            : reinstall;
}
