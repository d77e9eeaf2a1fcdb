using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Versions.Effects;

/// <summary>
/// Reads the running versions: Talos from the nodes, Kubernetes from the kubelets, Cilium from the Helm release, and Agave from the
/// validators' images.
/// </summary>
internal static class VersionFacts
{
    public static async Task<RunningVersions> GatherAsync(RunContext run, CancellationToken cancellationToken)
    {
        var table = VersionTable.Known;
        var spec = run.Wanted.Spec;
        var seen = new List<(KnownProduct, ReleaseVersion)>();
        var unknown = new List<string>();
        await NodeFacts.For(run).ObserveAsync(run.Wanted.ActiveNodes, ObservationDepth.Stage, cancellationToken);
        var nodes = run.Wanted.ActiveNodes.Select(node => run.Facts.Nodes[node.Name]).ToList();
        nodes.ForEach(node => Add(table.Talos, node.Talos, $"on {node.Name}: {node.Failure?.Message ?? "the node does not report it"}"));
        if (nodes.TrueForAll(node => node.Mode == NodeMode.Maintenance))
        {
            return new RunningVersions(seen, unknown);
        }

        await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        if (run.Facts.Cluster.Nodes is not { } kubelets)
        {
            return new RunningVersions(seen, [.. unknown, $"Kubernetes, Cilium and Agave: {run.Facts.Cluster.Gaps.Kubernetes}"]);
        }

        foreach (var kubelet in kubelets)
        {
            Add(table.Kubernetes, Parse(kubelet.KubeletVersion), $"on {kubelet.Name}: kubelet does not report it");
        }

        try
        {
            await CiliumFacts.For(run).ObserveReleaseAsync(cancellationToken);
            if (run.Facts.Cluster.RunningRelease is { Chart: var chart })
            {
                Add(table.Cilium, Parse(chart.Split('-', 2)[^1]), $"of the chart {chart}: its name has no version");
            }

            var sets = await run.Kubernetes.ValidatorsAsync(cancellationToken);
            // An image may have any tag, so a tag without a version is not reported as unknown.
            seen.AddRange(
                from set in sets
                where run.Wanted.ActiveNodes.Any(node => node.Name == set.Node)
                let version = Images.VersionOf(set.Template.Image)
                where version is not null
                select (table.Agave, version)
            );
        }
        catch (SlipwayException error)
        {
            unknown.Add($"Cilium or Agave: {error.Message}");
        }

        return new RunningVersions(seen, unknown);

        void Add(KnownProduct product, ReleaseVersion? version, string gap)
        {
            if (version is null)
            {
                unknown.Add($"{product.Name} {gap}");
            }
            else
            {
                seen.Add((product, version));
            }
        }
    }

    private static ReleaseVersion? Parse(string text) => ReleaseVersion.TryParse(text, out var version) ? version : null;
}
