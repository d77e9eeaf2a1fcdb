using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Installers;

namespace Slipway.Core.Daemon;

/// <summary>
/// Computes the checksums that identify a spec. They are stored, so a new release must still recognize the checksums of an unchanged spec:
/// see <see cref="ChecksumForm"/>.
/// </summary>
internal static class SpecChecksum
{
    /// <summary>
    /// Hashes everything that is rendered from the spec. Comments, paths, maintenance windows and daemon settings are excluded.
    /// </summary>
    public static string ForAll(DesiredState desired) => ForAll(desired, ChecksumForm.Stored);

    /// <summary>Hashes the whole spec, including its text and the settings that only control what the daemon may do.</summary>
    public static string ForWhole(DesiredState desired) => ForWhole(desired, ChecksumForm.Stored);

    public static string ForNode(DesiredState desired, NodeSpec node) => ForNode(desired, node, ChecksumForm.Stored);

    /// <summary>True if any release computed this value of <see cref="ForAll(DesiredState)"/> for the spec.</summary>
    public static bool Matches(DesiredState desired, string checksum) =>
        ChecksumForm.Earlier.Prepend(ChecksumForm.Stored).Any(form => checksum == ForAll(desired, form));

    /// <summary>Replaces the checksums that a previous release stored for this spec with the current ones.</summary>
    public static DaemonRecord Migrate(DaemonRecord record, DesiredState desired)
    {
        var nodes = desired.Spec.Nodes.Where(node => ChecksumForm.MayDiffer(desired.Spec, node)).ToList();
        if (nodes.Count == 0)
        {
            return record;
        }

        var current = new Dictionary<string, string>();
        nodes.ForEach(node => Add(form => ForNode(desired, node, form)));
        Add(form => ForAll(desired, form));
        Add(form => ForWhole(desired, form));
        return record with
        {
            Spec = record.Spec is null ? null : Replace(record.Spec),
            FormerSpecs = [.. record.FormerSpecs.Select(Replace)],
            Rested = record.Rested is null ? null : Replace(record.Rested),
            Parts = record.Parts?.ToDictionary(part => part.Key, part => Replace(part.Value)),
            Applied = ReplaceIn(record.Applied),
            LastApplied = ReplaceIn(record.LastApplied),
        };

        void Add(Func<ChecksumForm, string> hash)
        {
            var stored = hash(ChecksumForm.Stored);
            foreach (var form in ChecksumForm.Earlier)
            {
                current[hash(form)] = stored;
            }
        }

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

    private static string ForAll(DesiredState desired, ChecksumForm form)
    {
        var nodes = desired.Spec.Nodes.Where(node => desired.Configs.ContainsKey(node.Name));
        return Hash([
            .. nodes.OrderBy(node => node.Name, StringComparer.Ordinal).Select(node => form.DescribeConfig(desired, node)),
            .. desired.Spec.Nodes.Select(node => DescribeImage(desired.Spec, node)).Order(StringComparer.Ordinal),
            $"{desired.Spec.Cilium.Version}",
            desired.CiliumValues.ToJsonString(),
            ForPolicies(desired),
            .. desired.Spec.Validators.SelectMany(validator => validator.Describe()),
        ]);
    }

    private static string ForWhole(DesiredState desired, ChecksumForm form) =>
        Hash([
            ForAll(desired, form),
            $"{desired.Spec.Daemon}",
            string.Join(';', desired.Spec.MaintenanceWindows),
            desired.Text?.Reveal() ?? "",
        ]);

    private static string ForNode(DesiredState desired, NodeSpec node, ChecksumForm form) =>
        Hash([form.DescribeConfig(desired, node), DescribeImage(desired.Spec, node)]);

    private static string DescribeImage(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);

        // For an image that 'up' builds, hash the XDP filter's version only if the spec pins it. The default version changes with the
        // Slipway release.
        return image.IsBuiltByUp
            ? $"{node.Name} {InstallerTag.For(image, spec.Xdp.Version)}"
            : $"{node.Name} {image.Talos} {image.Name} {image.FilterVersion}";
    }
}
