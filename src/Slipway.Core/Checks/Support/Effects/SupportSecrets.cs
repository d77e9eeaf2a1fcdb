using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Support.Effects;

/// <summary>Finds the values that a support bundle must mask wherever a node or a pod repeats them.</summary>
internal static class SupportSecrets
{
    public static async Task<IEnumerable<Sensitive>> FindAsync(DesiredState desired, ICluster cluster, CancellationToken cancellationToken)
    {
        var inConfigs = desired
            .Configs.Values.Select(config => config.Reveal())
            .SelectMany(config => OperatorFiles.FindHidden(config, desired.SecretPlaces.Redact(config)));
        var inSpec = new SpecSecrets(desired.Text?.Reveal() ?? "").Hidden;
        var inRelease = await FindInReleaseAsync(desired, cluster, cancellationToken);
        // Cilium's namespace is not a secret, although it appears in a config field that is masked.
        return inConfigs.Concat(inSpec).Concat(inRelease).Where(text => text.Reveal() != CiliumPlanner.ReleaseNamespace);
    }

    /// <summary>
    /// Finds the possible secrets among Cilium's installed values that the spec does not have, such as the previous value of an encrypted
    /// variable.
    /// </summary>
    private static async Task<IEnumerable<Sensitive>> FindInReleaseAsync(
        DesiredState desired,
        ICluster cluster,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var release = await cluster.FindReleaseAsync(CiliumPlanner.ReleaseNamespace, CiliumPlanner.Release, cancellationToken);
            return FindInValues(release?.Values ?? []).Except(FindInValues(desired.CiliumValues));
        }
        catch (SlipwayException)
        {
            // The bundle is needed most when Kubernetes does not respond, and then has none of its objects.
            return [];
        }
    }

    private static IReadOnlyList<Sensitive> FindInValues(JsonObject values)
    {
        var yaml = ValuesYaml.Write(values);
        return OperatorFiles.FindHidden(yaml, ConfigRedactor.RedactOther(yaml));
    }
}
