using Slipway.Core.Timing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.ControlPlane.Effects;

/// <summary>
/// Checks that Talos has applied the manifests of the machine config. Talos accepts a config with a manifest that it cannot parse, download
/// or create, and reports the failure only in its log (controllers/k8s/extra_manifest.go, manifest_apply.go).
/// </summary>
internal sealed class ManifestsAppliedCheck(ITalosFleet fleet, DesiredState desired, RunClock clock)
{
    private const int MaxNames = 5;

    /// <summary>
    /// How long a manifest may stay unapplied. Talos retries a failed controller with a growing delay, and a manifest may have waited for
    /// Cilium's CRDs.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private static readonly string[] s_keys = ["inlineManifests:", "extraManifests:", "manifests:", "ManifestConfig"];

    public static ManifestsAppliedCheck For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Clock);

    /// <summary>Creates one condition for each control plane whose config may have manifests.</summary>
    public IEnumerable<Condition> Create() =>
        from node in desired.NodesInScope
        where node.Role == NodeRole.ControlPlane
        where s_keys.Any(desired.Configs[node.Name].Reveal().Contains)
        let unapplied = new Streak(s_patience)
        select new Condition($"Talos has applied the manifests of {node.Name}", node.Name, token => CheckAsync(node, unapplied, token));

    private async Task<Verdict> CheckAsync(NodeSpec node, Streak unapplied, CancellationToken cancellationToken)
    {
        var (pending, asked) = await clock.AskAsync(() => fleet.Node(node).PendingManifestsAsync(cancellationToken));
        if (pending.Count == 0)
        {
            return Verdict.Met;
        }

        var reason = $"{node.Name} has not applied {ShortList.Names([.. pending.Select(Describe)], MaxNames)}";
        var verdict = unapplied.HasHeld(asked) ? Verdict.Failed(reason, node.Name, FailureReason.Unfit) : Verdict.Waiting(reason);
        return verdict with
        {
            Step = new(
                "one faulty manifest can hold up all others; find the error of a manifest controller in "
                    + $"'talosctl -n {node.Address} logs controller-runtime', correct the manifest in its config patch, then run",
                AdvisedCommand.Up
            ),
        };
    }

    /// <summary>
    /// Formats a manifest's name for display. A downloaded manifest is named by its URL, whose user info and query are removed because they
    /// may be secrets.
    /// </summary>
    private static string Describe(string name) =>
        Uri.TryCreate(name, UriKind.Absolute, out var url)
            ? url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            : Excerpt.Clean(name, 100);
}
