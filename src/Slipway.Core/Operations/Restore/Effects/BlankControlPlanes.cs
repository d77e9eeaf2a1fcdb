using Slipway.Core.Identity;
using Slipway.Core.Identity.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Installs blank control planes for a restore when no control plane is left. Works like 'up' limited to those nodes.</summary>
internal static class BlankControlPlanes
{
    public static PhaseDefinition Preflight { get; } = new(PhaseIds.Preflight, "Preflight", null, run => new CheckPhase(run));

    public static IReadOnlyList<PhaseDefinition> InstallPhases { get; } =
    [.. UpPhases.Phases.Where(phase => phase.Id is PhaseIds.ControlPlanes or PhaseIds.Install)];

    /// <summary>Finds the blank control planes whose fingerprints are confirmed.</summary>
    /// <param name="blank">All nodes in maintenance mode.</param>
    /// <exception cref="SlipwayException">Unsafe: there is no such control plane.</exception>
    public static List<NodeSpec> Choose(ClusterSpec spec, RestoreRequest request, IReadOnlyList<NodeSpec> blank, ObservedState observed)
    {
        var candidates = spec.ControlPlanes.Intersect(blank).ToList();
        var confirmed = candidates.FindAll(node => BlankMachineCheck.Find(spec, [node], observed).Count == 0);
        if (confirmed.Count > 0)
        {
            return confirmed;
        }

        var first = candidates.FirstOrDefault() ?? spec.ControlPlanes.First();
        // The hint puts the command in quotes, so a path that needs quotes itself is replaced by a placeholder.
        var file = request.File?.Path is { } path && ShellText.Quote(path) != path ? "SNAPSHOT" : request.File?.Path;
        var step = new NextStep(NodeFixes.WithFingerprint, AdvisedCommand.RestoreEtcd(file, request.Dead.Except([first.Name]), first.Name));
        var states = spec.ControlPlanes.Select(node => $"{node.Name} is {(blank.Contains(node) ? "blank" : "dead")}");
        throw new SlipwayException(FailureReason.Unsafe, "no control plane is left on which etcd could start")
        {
            Expected = "a control plane that has its config, or a blank one whose fingerprint is confirmed",
            Found = string.Join(", ", states),
            Step = candidates.Count > 0 ? step : new QuorumRecovery(spec, observed).SuggestRestore(),
        };
    }

    /// <summary>
    /// Returns a context that limits the preflight of 'up' to the control planes, so that pending changes of workers are not checked.
    /// </summary>
    public static RunContext Narrow(RunContext run)
    {
        var narrowed = run.WithFacts(run.Wanted with { Scope = run.Wanted.ActiveControlPlanes.Select(node => node.Name).ToHashSet() });
        narrowed.Facts.Local = run.Facts.Local with { Bootstrap = ConfirmedBootstrap(run) };
        return narrowed;
    }

    /// <summary>
    /// Returns a confirmed bootstrap record. A snapshot proves that etcd was bootstrapped, even if the state directory has no record of it.
    /// </summary>
    private static BootstrapRecord ConfirmedBootstrap(RunContext run) =>
        run.Facts.Local.Bootstrap is { Confirmed: true } known ? known : new(run.Wanted.ActiveControlPlanes.First().Name, Confirmed: true);

    private sealed class CheckPhase(RunContext run) : Phase
    {
        public override async Task ObserveAsync(CancellationToken cancellationToken)
        {
            var local = LocalFacts.For(run);
            local.Observe();
            // If the restore is interrupted, 'up' must not bootstrap an empty cluster on these machines.
            new BootstrapFile(run.Folder).Write(ConfirmedBootstrap(run));
            local.Observe();
            await NodeConnector.For(run).ReachAsync(run.Wanted.ActiveControlPlanes, cancellationToken);
            run.Facts.Blank.UnionWith(run.Facts.Nodes.Values.Where(seen => seen.IsBlank).Select(seen => seen.Name));
            await UpPhases.Preflight(Narrow(run)).ObserveAsync(cancellationToken);
        }
    }
}
