using System.Globalization;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The nodes of a drafted spec.</summary>
internal static class DraftNodes
{
    /// <summary>Placeholder device that exists on no machine, so a run cannot overwrite a disk that the operator did not choose.</summary>
    private const string UnknownDisk = $"/dev/{Placeholders.Disk}";

    /// <param name="profiles">The profile proposed for each node.</param>
    /// <param name="others">The nodes already in the spec.</param>
    /// <param name="chooseProfile">Returns the profile of a node, or null for none. If given, it replaces the proposals.</param>
    /// <param name="validators">The nodes whose proposed data disks are written as settings instead of comments.</param>
    public static void Write(
        CommentedYamlBuilder lines,
        IReadOnlyList<DraftNode> nodes,
        IReadOnlyDictionary<DraftNode, DraftProfile> profiles,
        IReadOnlyCollection<NodeSpec> others,
        Func<DraftNode, string?>? chooseProfile = null,
        IReadOnlyList<DraftNode>? validators = null
    )
    {
        var names = ChooseNames(nodes);
        var networks = DraftNetwork.Choose(nodes, others);
        var marks = new HardwareIdentifiers([.. nodes.Select(node => node.Observation)], others);
        var kinds = nodes.Select(node => DescribeKind(node.Observation.Disks)).ToList();
        for (var i = 0; i < nodes.Count; i++)
        {
            lines.Append(2, $"- name: {YamlScalars.Write(names[i])}");
            lines.Text(4, "address", nodes[i].Address);
            if (nodes[i].Port != 50000)
            {
                lines.Append(4, string.Create(CultureInfo.InvariantCulture, $"port: {nodes[i].Port}"));
            }

            lines.Append(4, nodes[i].Role == NodeRole.ControlPlane ? "role: controlplane" : "role: worker");
            if (!nodes[i].WasSeen)
            {
                lines.Comment(
                    4,
                    "This machine did not respond in maintenance mode. Run 'slipway init' again when it does, or set its install disk here."
                );
                lines.Append(4, $"install: {{disk: {UnknownDisk}}}");
                continue;
            }

            WriteIdentity(lines, marks.Identify(nodes[i].Observation, nodes[i].Address));
            var disks = nodes[i].Observation.Disks;
            var chosen = InstallDiskGuess.Choose(disks);
            if (kinds.IndexOf(kinds[i]) == i)
            {
                WriteUnselectedDisks(lines, disks.Where(disk => disk != chosen), marks);
            }

            WriteInstall(lines, chosen, disks, marks);
            var profile = chooseProfile?.Invoke(nodes[i]);
            // An added node keeps the stub only if a node of the spec has it too.
            var mayUseStub = nodes[i].Observation.IsRehearsed && profile is not null && profile != ValidatorClient.None.Text();
            var image = DraftImage.Read(mayUseStub ? nodes[i] with { HasStubFilter = true } : nodes[i]);
            (others.Count == 0 ? image : image.LimitTo(others)).Write(lines);
            DraftInterfaces.Write(lines, networks[i]);
            WriteDataDisks(lines, nodes[i], marks, isValidator: validators?.Contains(nodes[i]) == true);
            if (profile is not null)
            {
                lines.Text(4, "profile", profile);
            }
            else if (chooseProfile is null && nodes[i].Role == NodeRole.Worker)
            {
                WriteProfile(lines, nodes[i], profiles.GetValueOrDefault(nodes[i]));
            }

            WriteFingerprint(lines, marks.Fingerprint(nodes[i].Observation));
        }
    }

    private static void WriteIdentity(CommentedYamlBuilder lines, IReadOnlyList<(string Key, string Value)> marks)
    {
        if (marks.Count == 0)
        {
            lines.Comment(4, "The machine has no unique UUID, MAC or serial number, so it is identified only by its address.");
            return;
        }

        lines.Append(4, "identity:");
        foreach (var (key, value) in marks)
        {
            lines.Text(6, key, value);
        }
    }

    /// <summary>Returns a text that is equal for machines whose disks differ only in their serial numbers and WWIDs.</summary>
    private static string DescribeKind(IReadOnlyList<DiskObservation> disks) =>
        string.Join('\n', disks.Select(disk => $"{DescribeHardware(disk)} {disk.Content} {disk.ReadOnly} {disk.IsSystemDisk}"));

    private static void WriteUnselectedDisks(CommentedYamlBuilder lines, IEnumerable<DiskObservation> disks, HardwareIdentifiers marks)
    {
        foreach (var other in disks)
        {
            var identifier = marks.Find(other) is var (key, value) ? $", {key} {value}" : "";
            lines.Comment(4, $"not selected: {Describe(other, identifier)}{(other.ReadOnly ? " (read-only)" : "")}");
        }
    }

    private static void WriteInstall(
        CommentedYamlBuilder lines,
        DiskObservation? chosen,
        IReadOnlyList<DiskObservation> disks,
        HardwareIdentifiers marks
    )
    {
        lines.Append(4, "install:");
        if (chosen is null)
        {
            lines.Comment(6, "No writable disk was found. Replace this placeholder with the install disk.");
            lines.Text(6, "disk", UnknownDisk);
            return;
        }

        lines.Comment(6, Describe(chosen, identifier: ""));
        if (!chosen.IsSystemDisk && DiskArrays.FindOn([chosen], disks).Count > 0)
        {
            lines.Comment(6, "A RAID array or LVM uses this disk. 'slipway plan' explains how to remove the array or volume.");
        }

        if (marks.Find(chosen) is var (key, value))
        {
            lines.Text(6, key, value);
        }
        else
        {
            lines.Comment(6, "This disk has no unique serial number or WWID; device names can change between boots.");
            lines.Text(6, "disk", MiscFormats.Device.IsValid(chosen.Device) ? chosen.Device : UnknownDisk);
        }
    }

    private static void WriteProfile(CommentedYamlBuilder lines, DraftNode node, DraftProfile? proposed)
    {
        if (node.Client is { } client)
        {
            // A client's built-in profile reserves no CPUs, so it fits any machine.
            lines.Text(4, "profile", proposed?.Name ?? client.Text());
        }
        else if (proposed is not null)
        {
            lines.Append(4, $"#profile: {proposed.Name}");
        }
        else if (node.MissingCpuFlags is [_, ..] flags)
        {
            lines.Comment(4, $"No profile is proposed: the CPU lacks {string.Join(" and ", flags)}, which a validator needs.");
        }
        else if (node.Observation.Cores < ProfileProposal.MinCores)
        {
            lines.Comment(4, $"No profile is proposed: a validator with exclusive CPUs needs at least {ProfileProposal.MinCores} cores.");
        }
    }

    /// <summary>Returns the link on which the machine was reached; null if the link is unknown or its name is invalid.</summary>
    public static LinkObservation? LinkOf(DraftNode node) =>
        MainLink.Choose(node.Observation.Links, node.Address) is { } link && NameFormats.LinkName.IsValid(link.Name) ? link : null;

    private static void WriteFingerprint(CommentedYamlBuilder lines, string? fingerprint)
    {
        if (fingerprint is not null)
        {
            lines.Text(4, "maintenanceFingerprint", fingerprint);
        }
    }

    private static string Describe(DiskObservation disk, string identifier)
    {
        var content = string.IsNullOrEmpty(disk.Content) ? "" : $", holds {disk.Content}";
        return Excerpt.Clean($"{DescribeHardware(disk)}{identifier}{content}", 300);
    }

    private static string DescribeHardware(DiskObservation disk)
    {
        var size = string.Create(CultureInfo.InvariantCulture, $"{disk.Size / 1e9:0.#} GB");
        return $"{disk.Device}, {size}, {DescribeModel(disk)}{(disk.IsUsb ? " on USB" : "")}";
    }

    private static string DescribeModel(DiskObservation disk) =>
        disk.Members.Count > 0 ? $"an array on {string.Join(" and ", disk.Members)}" : disk.Model ?? "model unknown";

    /// <summary>Proposes disks for a validator's data, each identified by its serial number or WWID.</summary>
    public static List<((string Key, string Value) Mark, string Volume)> ProposeDataDisks(DraftNode node, HardwareIdentifiers marks) =>
        [.. DraftDataDisks.Assign(node.Observation, marks).Select(volume => (marks.Find(volume.Value)!.Value, volume.Key))];

    /// <summary>
    /// Writes a worker's proposed data disks. Unless the worker runs the validator, they are commented out, because only the operator knows
    /// their purpose.
    /// </summary>
    private static void WriteDataDisks(CommentedYamlBuilder lines, DraftNode node, HardwareIdentifiers marks, bool isValidator)
    {
        if (node.Role != NodeRole.Worker)
        {
            return;
        }

        var proposed = ProposeDataDisks(node, marks);
        if (proposed.Count == 0)
        {
            lines.Comment(
                4,
                "No empty disk of 250 GB or more was found for a validator. To use a disk that holds data, add it under 'disks:'. "
                    + "'slipway plan' then explains how to wipe it."
            );
            return;
        }

        var (sign, comment) = isValidator
            ? ("", "These disks will be formatted, unless they already hold their volume.")
            : ("#", "To use these disks, uncomment them. Empty disks will be formatted.");
        lines.Comment(4, comment);
        lines.Append(4, $"{sign}disks:");
        foreach (var ((key, value), volume) in proposed)
        {
            lines.Append(4, string.Create(CultureInfo.InvariantCulture, $"{sign}  {volume}: {{{key}: {YamlScalars.Write(value)}}}"));
        }
    }

    /// <summary>Chooses a unique name for every node of a draft.</summary>
    public static IReadOnlyList<string> ChooseNames(IReadOnlyList<DraftNode> nodes)
    {
        var wanted = nodes.Select(node => node.Observation.Name).ToList();
        var taken = new HashSet<string>(StringComparer.Ordinal);
        // Reject names that start with a digit, so that an address such as 10-0-0-11 does not become a node name.
        var names = wanted
            .Select(name => NameFormats.DnsLabel.IsValid(name) && char.IsAsciiLetter(name[0]) && taken.Add(name) ? name : null)
            .ToList();
        return [.. names.Select((name, index) => name ?? NextName(nodes[index].Role == NodeRole.ControlPlane ? "cp" : "worker", taken))];
    }

    private static string NextName(string stem, HashSet<string> taken)
    {
        for (var number = 1; ; number++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{stem}{number}");
            if (taken.Add(name))
            {
                return name;
            }
        }
    }
}
