using System.Security.Cryptography;
using System.Text;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Observing;

/// <summary>
/// A node's last upgrade. Talos tells neither what its other boot entry holds nor that an image waits for the next boot, so this is written
/// on the Node before the installer is called. Every checkout and the daemon read it there. It holds nothing secret.
/// </summary>
internal sealed record UpgradeMark
{
    public const string Annotation = "slipway.dev/upgrade";

    /// <summary>Grows with each write. The state folder has a copy, which is ahead when Kubernetes did not answer.</summary>
    public int Revision { get; init; }

    /// <summary>The machine's UUID: a Node may outlive its machine.</summary>
    public string? Machine { get; init; }

    /// <inheritdoc cref="UpgradeRecord.Image"/>
    public required string Image { get; init; }

    /// <summary>The digest of the archive that 'up' built and sent. It identifies that file if the spec later names it.</summary>
    public string? Digest { get; init; }

    /// <summary>Checksum of the kernel arguments that the installer takes from the config; null where it takes none.</summary>
    public string? Arguments { get; init; }

    /// <summary>The version that the image should bring.</summary>
    public required string Talos { get; init; }

    /// <summary>The extensions that the image should bring or keep.</summary>
    public IReadOnlyList<string> Extensions
    {
        get => field ?? [];
        init;
    }

    /// <summary>True when the image has another version or schematic than the former system.</summary>
    public bool IsDistinct { get; init; }

    /// <summary>The boot in which the installer was called.</summary>
    public string? BootId { get; init; }

    /// <summary>False until the node has answered the call.</summary>
    public bool IsWritten { get; init; }

    /// <summary>The system that ran before: the way back.</summary>
    public required BootedSystem Former { get; init; }

    /// <summary>Null until a run has seen the image boot.</summary>
    public BootedSystem? New { get; init; }

    /// <inheritdoc cref="UpgradeRecord.LacksArguments"/>
    public bool LacksArguments { get; init; }

    /// <summary>True while a node that was ready before the upgrade has not been seen ready with the new system.</summary>
    public bool AwaitsReady { get; init; }

    /// <summary>True once Slipway has seen the node boot the former system again by default, as after 'rollback --boot'.</summary>
    public bool IsLeft { get; init; }

    /// <summary>Null when the mark is about another machine, or somebody has installed a third system since.</summary>
    public UpgradeProgress? FindProgress(NodeObservation seen)
    {
        if (seen is not { Talos: not null, Boot: not null } || seen.Uuid != Machine)
        {
            return null;
        }

        if (BootId is not null && BootId == seen.BootId)
        {
            return UpgradeProgress.AwaitsReboot;
        }

        var running = BootedSystem.From(seen);
        var mayBeNew = New?.LooksLike(running) ?? (running.Talos == Talos || running.Talos == Former.Talos);
        return (Former.LooksLike(running), mayBeNew) switch
        {
            (false, false) => null,
            (false, true) => UpgradeProgress.RunsNew,
            (true, false) => UpgradeProgress.RunsFormer,
            (true, true) => TellApart(running),
        };
    }

    /// <summary>
    /// True for an unfinished upgrade that began on the system which the other one installed. It is the newer mark even if its revision is
    /// lower, because an etcd restore sets the Node's revision back.
    /// </summary>
    public bool Follows(UpgradeMark other) => New is null && other.New == Former && other.Image != Image;

    /// <summary>The entry counts last, because Talos guesses it after a kexec. Up to 1.11 a version has one name for all.</summary>
    private UpgradeProgress? TellApart(BootedSystem running)
    {
        if (running.Entry is not null && Former.Entry is not null && ReleaseVersion.Parse(Talos).IsAtLeast(1, 12))
        {
            return running.Entry == Former.Entry ? UpgradeProgress.RunsFormer
                : New is null || running.Entry == New.Entry ? UpgradeProgress.RunsNew
                : null;
        }

        return IsLeft || (IsDistinct && New is null) ? UpgradeProgress.RunsFormer
            : IsWritten ? UpgradeProgress.RunsNew
            : UpgradeProgress.Unknown;
    }
}

internal enum UpgradeProgress
{
    /// <summary>The node has not booted since the installer was called.</summary>
    AwaitsReboot,

    RunsNew,

    /// <summary>The installer never ran, its image did not boot, or the node was rolled back.</summary>
    RunsFormer,

    /// <summary>The installer's answer was lost, and the node tells nothing in which the two systems differ.</summary>
    Unknown,
}

/// <summary>One of the two systems on a node's disk, as the node showed it while it ran.</summary>
/// <param name="Content">Checksum of its schematic, extensions and kernel arguments.</param>
internal sealed record BootedSystem(string Talos, string Content, string? Entry = null)
{
    /// <summary>It booted without something that it was installed for.</summary>
    public bool HasFailed { get; init; }

    public static BootedSystem From(NodeObservation seen)
    {
        // A boot loader adds the names of its files, and a kexec does not.
        var arguments = (seen.Boot?.Cmdline ?? "")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Where(argument => argument.Split('=')[0] is not ("BOOT_IMAGE" or "initrd"))
            .Select(KernelArgumentText.Mask);
        var extensions = (seen.Boot?.Extensions ?? []).Select(extension => $"{extension.Name} {extension.Version}");
        return new(
            $"{seen.Talos}",
            Hash([seen.Boot?.SchematicId ?? "", .. arguments, .. extensions]),
            seen.Boot?.Entry?.ToLowerInvariant()
        );
    }

    public static string Hash(IEnumerable<string> words) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', words.Order(StringComparer.Ordinal)))))[..16];

    public bool LooksLike(BootedSystem other) => Talos == other.Talos && Content == other.Content;
}

/// <summary>A mark, read against what its node runs now.</summary>
internal sealed record LastUpgrade(UpgradeMark Mark, UpgradeProgress Progress, NodeObservation Seen)
{
    /// <summary>True if the running system was installed by an upgrade that failed.</summary>
    public bool RunsFailed
    {
        get
        {
            if (Progress != UpgradeProgress.RunsNew)
            {
                return Mark.Former.HasFailed;
            }

            // A run that was killed has recorded no result, so the running system is compared with the mark instead.
            var hasFailed = Mark.New?.HasFailed ?? (LostExtensions.Count > 0 || $"{Seen.Talos}" != Mark.Talos);
            return hasFailed || (Mark.AwaitsReady && !Seen.Ready);
        }
    }

    /// <summary>The image was written, and the node came back without it.</summary>
    public bool HasFallenBack => Progress == UpgradeProgress.RunsFormer && Mark is { IsWritten: true, New: null };

    /// <summary>The node runs the previous system, and nobody has seen how it got there. Its other entry may be half written.</summary>
    public bool HasNeverBooted => Progress == UpgradeProgress.RunsFormer && Mark is { New: null, IsLeft: false };

    /// <summary>After a choice in the boot menu, the new image is still the default. A node with GRUB does not report that.</summary>
    public bool HasUnknownDefault => HasNeverBooted && Seen.Boot?.DefaultEntry is null;

    public UpgradeRecord Record =>
        Progress switch
        {
            UpgradeProgress.AwaitsReboot => new(Mark.Image, Mark.BootId),
            UpgradeProgress.RunsNew => new(Mark.Image, WrittenIn: null)
            {
                LostExtensions = LostExtensions is { Count: > 0 } lost ? lost : null,
                LacksArguments = Mark.LacksArguments,
            },
            _ => new(UpgradeRecord.Former, WrittenIn: null) { Left = Mark.New is null ? null : Mark.Image },
        };

    private List<string> LostExtensions => [.. Mark.Extensions.Except(Seen.Boot!.Extensions.Select(extension => extension.Name))];

    /// <summary>Null when neither the Node nor the state folder has a mark that fits the machine.</summary>
    public static LastUpgrade? Find(NodeObservation? seen, LocalObservation local)
    {
        if (seen is null)
        {
            return null;
        }

        var marks = local.FindMarks(seen).ToList();
        var newestFirst =
            from mark in marks
            let progress = mark.FindProgress(seen)
            where progress is not null
            orderby progress == UpgradeProgress.AwaitsReboot descending, marks.Exists(mark.Follows) descending, mark.Revision descending
            select new LastUpgrade(mark, progress.Value, seen);
        return newestFirst.FirstOrDefault();
    }
}
