using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Installers;

namespace Slipway.Core.Daemon;

/// <summary>
/// Tells specs apart. Checksums are stored, so an unchanged spec must keep its checksum in a new release. A config is therefore hashed
/// with <see cref="NodeImage.ReferenceWithAllArguments"/>, whichever first installer is rendered.
/// </summary>
internal static class SpecChecksum
{
    private enum Form
    {
        Current,

        /// <summary>Releases up to format 7 hashed the first installer without its kernel arguments.</summary>
        Previous,
    }

    /// <summary>All that it renders. Comments, paths, windows and the daemon's own keys do not count.</summary>
    public static string ForAll(DesiredState desired) => ForAll(desired, Form.Current);

    /// <summary>Everything counts, also the lines that only say what the daemon may do.</summary>
    public static string ForWhole(DesiredState desired) => ForWhole(desired, Form.Current);

    public static string ForNode(DesiredState desired, NodeSpec node) => ForNode(desired, node, Form.Current);

    /// <summary>True if any release computed this value of <see cref="ForAll(DesiredState)"/> for the spec.</summary>
    public static bool Matches(DesiredState desired, string checksum) =>
        checksum == ForAll(desired, Form.Current) || checksum == ForAll(desired, Form.Previous);

    /// <summary>Replaces the checksums that a previous release stored for this spec with the current ones.</summary>
    public static DaemonRecord Migrate(DaemonRecord record, DesiredState desired)
    {
        var nodes = desired.Spec.Nodes.Where(node => NodeImage.Select(desired.Spec, node).ReferenceWithoutArguments is not null).ToList();
        if (nodes.Count == 0)
        {
            return record;
        }

        var current = nodes.ToDictionary(node => ForNode(desired, node, Form.Previous), node => ForNode(desired, node));
        current[ForAll(desired, Form.Previous)] = ForAll(desired);
        current[ForWhole(desired, Form.Previous)] = ForWhole(desired);
        return record with
        {
            Spec = record.Spec is null ? null : Replace(record.Spec),
            FormerSpecs = [.. record.FormerSpecs.Select(Replace)],
            Rested = record.Rested is null ? null : Replace(record.Rested),
            Parts = record.Parts?.ToDictionary(part => part.Key, part => Replace(part.Value)),
            Applied = ReplaceIn(record.Applied),
            LastApplied = ReplaceIn(record.LastApplied),
        };

        string Replace(string checksum) => current.GetValueOrDefault(checksum, checksum);

        AppliedSpec? ReplaceIn(AppliedSpec? applied) => applied is null ? null : applied with { Checksum = Replace(applied.Checksum) };
    }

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

    private static string ForAll(DesiredState desired, Form form)
    {
        var nodes = desired.Spec.Nodes.Where(node => desired.Configs.ContainsKey(node.Name));
        return Hash([
            .. nodes.OrderBy(node => node.Name, StringComparer.Ordinal).Select(node => DescribeConfig(desired, node, form)),
            .. desired.Spec.Nodes.Select(node => DescribeImage(desired.Spec, node)).Order(StringComparer.Ordinal),
            $"{desired.Spec.Cilium.Version}",
            desired.CiliumValues.ToJsonString(),
            ForPolicies(desired),
            .. desired.Spec.Validators.SelectMany(validator => validator.Describe()),
        ]);
    }

    private static string ForWhole(DesiredState desired, Form form) =>
        Hash([
            ForAll(desired, form),
            $"{desired.Spec.Daemon}",
            string.Join(';', desired.Spec.MaintenanceWindows),
            desired.Text?.Reveal() ?? "",
        ]);

    private static string ForNode(DesiredState desired, NodeSpec node, Form form) =>
        Hash([DescribeConfig(desired, node, form), DescribeImage(desired.Spec, node)]);

    private static string DescribeConfig(DesiredState desired, NodeSpec node, Form form)
    {
        var config = desired.Configs.GetValueOrDefault(node.Name)?.Reveal() ?? "";
        var image = NodeImage.Select(desired.Spec, node);
        var hashed = form == Form.Current ? image.ReferenceWithAllArguments : image.ReferenceWithoutArguments;
        return hashed is null ? config : config.Replace(image.Reference, hashed, StringComparison.Ordinal);
    }

    private static string DescribeImage(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);

        // Unless the spec pins it, the filter's version in an image that 'up' builds depends on the release of Slipway.
        return image.IsBuiltByUp
            ? $"{node.Name} {InstallerTag.For(image, spec.Xdp.Version)}"
            : $"{node.Name} {image.Talos} {image.Name} {image.FilterVersion}";
    }
}
