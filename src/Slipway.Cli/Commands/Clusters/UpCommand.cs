using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Clusters;

public sealed class UpCommand : SlipwayCommand
{
    private readonly Option<bool> _dryRun = OperationCommand.CreateDryRunOption();

    private readonly Option<bool> _untested = UntestedNetworkOption.Create();

    private readonly Option<bool> _outage = new("--allow-pod-network-outage")
    {
        Description =
            "allow replacing flannel and kube-proxy with Cilium, and changes to the routing mode, masquerading mode or IPAM of a running "
            + "Cilium; pods lose their connections, and may have to be recreated",
    };

    private readonly Option<bool> _bootstrap = new("--bootstrap-etcd")
    {
        Description =
            "bootstrap a new, empty etcd; use it after all machines were reset, or if the machines have machine configs but the cluster "
            + "has never run",
    };

    private readonly Option<TimeSpan?> _trialTime = DurationOption.Named(
        "--trial-time",
        "how long the first upgraded node of a validator must vote before its second node is upgraded; the wait ends earlier if the first "
            + "node produces a block (default 30s)",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromHours(4)
    );

    private readonly RenamedFlag _renamedUntested;

    private readonly DrainFlags _drain = new();

    private readonly NodesOption _nodes = new("change only these nodes, on a running cluster (default: the whole cluster)");

    private readonly RolloutFlags _rollout = new();

    private readonly RebootModeFlag _rebootMode = new();

    private readonly CheckOptions _check = new();

    private readonly TrustedFingerprints _trusted = new();

    private readonly IdentityOption _identity = new();

    public UpCommand()
        : base("up", "Create the cluster, or change it to match the spec. Shows its plan and asks for approval first. Safe to run again")
    {
        _renamedUntested = new RenamedFlag("--yes-i-may-lose-it", _untested);
        AddOptions([_dryRun, _identity, _untested, _renamedUntested, _outage, _bootstrap, _nodes, _trusted.Option]);
        AddOptions([.. _drain.All, _trialTime, .. _rollout.All, _rebootMode.Option, .. _check.Program.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway up -f cluster.yaml", "apply the spec; after an interruption, run the same command to continue"),
        new("slipway up --identity ~/validator-keypair.json", "also give a new validator its identity key, and wait until it votes"),
        new("slipway up -f cluster.yaml --yes --progress json", "run in a pipeline: print the plan, and apply it without asking"),
        new("slipway up -f cluster.yaml --drain-timeout 30m", "upgrade with more time to evict pods"),
        new("slipway up -f cluster.yaml --node worker1", "try a change on one node first"),
    ];

    public override bool GivesAdvice => true;

    internal override bool ShowsPlan => true;

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var isDryRun = context.Get(_dryRun);
        if (isDryRun && context.Get(_bootstrap))
        {
            throw new SlipwayException(
                FailureReason.BadInput,
                "--bootstrap-etcd has no dry run, because it is recorded in the state directory"
            )
            {
                Hint = "run it without --dry-run and --yes: it shows the plan, and asks before it changes a machine",
            };
        }

        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var read = SpecReader.Read(input.File, input.Text);
        var folder = isDryRun ? null : ClusterFolder.Read(input.FullPath, read.Spec, _identity.ListPaths(context));

        // Update .gitignore before validating the spec, because users also commit specs that have errors.
        folder?.MakeSafeToCommit(context);

        var trusted = input with { Read = read, Place = spec => _trusted.Into(spec, context) };
        await using var whole = ClusterSession.Open(context, _rebootMode.Into(trusted, context));
        var session = await _identity.AddKeysAsync(context, _nodes.Limit(context, whole), cancellationToken);
        session = session with { Desired = session.Desired with { AllowsPodNetworkOutage = context.Get(_outage) } };
        var drain = _drain.Read(context);
        var window = drain.RestartWindow with { TrialTime = context.Get(_trialTime) ?? drain.RestartWindow.TrialTime };
        session.Options = _rollout.Into(
            session.Options with
            {
                Check = _check.Read(context),
                MayLoseNodes = _renamedUntested.IsSet(context),
                Drain = drain with { RestartWindow = window },
            },
            context
        );
        TalosconfigWarnings.Print(context, session);
        var operations = session.Operations(context);
        var up = EndpointMove.AddTo(
            UpOperation.Create(context.Get(_bootstrap)),
            ClusterSession.Source(context, _rebootMode.Into(input, context))
        );
        if (isDryRun)
        {
            OperationCommand.Print(context, await operations.PlanAsync(up, cancellationToken));
            return ExitCodes.Ok;
        }

        var secrets = session.Desired.SecretsPath;
        var hadSecrets = File.Exists(secrets);
        try
        {
            var report = await operations.RunAsync(up, cancellationToken);
            DiagnosticsView.Write(context.Output, folder!.FindPlainCopies(session));
            context.Output.Write("RunReport", report, console => ReportView.Write(console, report));
            return ExitCodes.Ok;
        }
        finally
        {
            // Remind the operator to back up the new secrets file even if the run fails, because only the run that creates the file prints
            // this reminder.
            if (!hadSecrets && File.Exists(secrets))
            {
                context.Output.Message("note: ", "yellow", $"back up {secrets} now: it is new, and holds all keys of the cluster");
                Sops.WarnIfNamedEncrypted(context.Output, secrets);
            }
        }
    }
}
