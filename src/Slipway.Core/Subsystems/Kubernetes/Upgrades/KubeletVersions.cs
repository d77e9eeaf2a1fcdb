using Slipway.Core.Configs.Generation;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Compares the version that each kubelet reports with the spec. An accepted config does not prove that the kubelet runs that version.
/// </summary>
internal static class KubeletVersions
{
    public static Verdict Evaluate(DesiredState desired, ClusterObservation cluster)
    {
        foreach (var node in desired.NodesInScope)
        {
            if (cluster.NodeFor(node) is not { Ready: true } registered || Matches(desired.Spec.Kubernetes, registered.KubeletVersion))
            {
                continue;
            }

            var found = $"the kubelet of {node.Name} runs {registered.KubeletVersion}";
            if (KubernetesImages.FindImage(desired.Configs[node.Name].Reveal(), KubernetesPart.Kubelet) is not { } image)
            {
                var edit = $"set machine.kubelet.image to ghcr.io/siderolabs/kubelet:{desired.Spec.Kubernetes} in a config patch, then run";
                return Verdict.Failed(
                    $"{found}, not {desired.Spec.Kubernetes}: its config names no image",
                    node.Name,
                    FailureReason.Unfit
                ) with
                {
                    Step = new(edit, AdvisedCommand.Up),
                };
            }

            if (!MatchesImage(image, registered.KubeletVersion))
            {
                return Verdict.Waiting($"{found}, although its config names {image}", node.Name) with
                {
                    Step = $"look for the cause in 'talosctl -n {node.Address} logs kubelet'",
                };
            }
        }

        return Verdict.Met;
    }

    /// <summary>True if the reported version matches the image's tag. A tag without a version matches every kubelet.</summary>
    public static bool MatchesImage(string image, string reported) =>
        Images.VersionOf(image) is not { } wanted || Matches(wanted, reported);

    /// <summary>
    /// Compares versions without suffixes. A kubelet image may have a suffix such as -fat, which the kubelet does not report.
    /// </summary>
    private static bool Matches(ReleaseVersion wanted, string reported) =>
        ReleaseVersion.TryParse(reported, out var version) && (version.Line, version.Patch) == (wanted.Line, wanted.Patch);
}
