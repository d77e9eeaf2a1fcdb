using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Installers;

namespace Slipway.Core.Daemon;

/// <summary>Tells specs apart.</summary>
internal static class SpecChecksum
{
    /// <summary>All that it renders. Comments, paths, windows and the daemon's own keys do not count.</summary>
    public static string ForAll(DesiredState desired) =>
        Hash([
            .. desired.Configs.OrderBy(config => config.Key, StringComparer.Ordinal).Select(config => config.Value.Reveal()),
            .. desired.Spec.Nodes.Select(node => DescribeImage(desired.Spec, node)).Order(StringComparer.Ordinal),
            $"{desired.Spec.Cilium.Version}",
            desired.CiliumValues.ToJsonString(),
            ForPolicies(desired),
            .. desired.Spec.Validators.SelectMany(validator => validator.Describe()),
        ]);

    /// <summary>Everything counts, also the lines that only say what the daemon may do.</summary>
    public static string ForWhole(DesiredState desired) =>
        Hash([ForAll(desired), $"{desired.Spec.Daemon}", string.Join(';', desired.Spec.MaintenanceWindows), desired.Text?.Reveal() ?? ""]);

    public static string ForNode(DesiredState desired, NodeSpec node) =>
        Hash([desired.Configs.GetValueOrDefault(node.Name)?.Reveal() ?? "", DescribeImage(desired.Spec, node)]);

    public static string ForCilium(DesiredState desired) => Hash([$"{desired.Spec.Cilium.Version}", desired.CiliumValues.ToJsonString()]);

    public static string ForPolicies(DesiredState desired) => Hash(desired.Policies.Select(policy => policy.Content.ToJsonString()));

    public static string Hash(IEnumerable<string> texts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var text in texts)
        {
            hash.AppendData(Encoding.UTF8.GetBytes(text));
            hash.AppendData([0]);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..16];
    }

    private static string DescribeImage(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);
        return $"{node.Name} {image.Talos} {image.Name} {image.FilterVersion}";
    }
}
