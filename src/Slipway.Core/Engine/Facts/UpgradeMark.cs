using System.Security.Cryptography;
using System.Text;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Observing;

/// <summary>
/// Records a node's last upgrade. Talos reports neither the content of the other boot entry nor a pending image, so this annotation is
/// written to the Node before the installer is called. Every checkout and the daemon read it there. It contains no secrets.
/// </summary>
internal sealed record UpgradeMark
{
    public const string Annotation = "slipway.dev/upgrade";

    /// <summary>Increases with each write. The state folder has a copy, which is newer if Kubernetes was unreachable.</summary>
    public int Revision { get; init; }

    /// <summary>The machine's UUID: a Node may outlive its machine.</summary>
    public string? Machine { get; init; }

    /// <inheritdoc cref="UpgradeRecord.Image"/>
    public required string Image { get; init; }

    /// <summary>The digest of the archive that 'up' built and sent. It identifies that file if the spec later names it.</summary>
    public string? Digest { get; init; }

    /// <summary>The checksum of the kernel arguments that the installer reads from the config; null if it reads none.</summary>
    public string? Arguments { get; init; }

    /// <summary>The Talos version that the image should install.</summary>
    public required string Talos { get; init; }

    /// <summary>The extensions that the node should have after the upgrade.</summary>
    public IReadOnlyList<string> Extensions
    {
        get => field ?? [];
        init;
    }

    /// <summary>True if the image has a different version or schematic than the previous system.</summary>
    public bool IsDistinct { get; init; }

    /// <summary>The boot in which the installer was called.</summary>
    public string? BootId { get; init; }

    /// <summary>False until the node has responded to the installer call.</summary>
    public bool IsWritten { get; init; }

    /// <summary>The system that ran before the upgrade, which is the rollback target.</summary>
    public required BootedSystem Former { get; init; }

    /// <summary>The upgraded system; null until a run has seen the image boot.</summary>
    public BootedSystem? New { get; init; }

    /// <inheritdoc cref="UpgradeRecord.LacksArguments"/>
    public bool LacksArguments { get; init; }

    /// <summary>True while a node that was ready before the upgrade has not been seen ready with the new system.</summary>
    public bool AwaitsReady { get; init; }

    /// <summary>True once Slipway has seen the node boot the previous system by default again, as after 'rollback --boot'.</summary>
    public bool IsLeft { get; init; }

    /// <summary>
    /// Determines how far the upgrade got; null if the mark is for another machine, or if a third system has been installed since.
    /// </summary>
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
    /// True if this upgrade is unfinished and started from the system that <paramref name="other"/> installed, which makes this record the
    /// newer one. <see cref="Revision"/> cannot decide that, because an etcd restore may have rolled it back.
    /// </summary>
    public bool Follows(UpgradeMark other) => New is null && other.New == Former && other.Image != Image;

    /// <summary>
    /// Uses the boot entry to decide whether the node runs the previous or the new system, if both look identical otherwise. This is the
    /// last resort: Talos guesses the entry after a kexec, and up to 1.11 all entries of one version have the same name.
    /// </summary>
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

    /// <summary>The installer's response was lost, and the node reports nothing that distinguishes the two systems.</summary>
    Unknown,
}

/// <summary>One of the two systems on a node's disk, as the node reported it while that system ran.</summary>
/// <param name="Content">Checksum of its schematic, extensions and kernel arguments.</param>
internal sealed record BootedSystem(string Talos, string Content, string? Entry = null)
{
    /// <summary>
    /// True if the upgrade to this system failed its checks, for example because of a wrong Talos version or a missing extension.
    /// </summary>
    public bool HasFailed { get; init; }

    public static BootedSystem From(NodeObservation seen)
    {
        // Ignore the file names that a boot loader adds, because a kexec omits them.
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

/// <summary>The record of a node's last upgrade, compared with the system that the node currently runs.</summary>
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

    /// <summary>True if the image was written, but the node booted the previous system.</summary>
    public bool HasFallenBack => Progress == UpgradeProgress.RunsFormer && Mark is { IsWritten: true, New: null };

    /// <summary>
    /// True if the node runs the previous system, and neither a boot of the new image nor a rollback was observed. Its other boot entry may
    /// be half written.
    /// </summary>
    public bool HasNeverBooted => Progress == UpgradeProgress.RunsFormer && Mark is { New: null, IsLeft: false };

    /// <summary>
    /// True if the node runs the previous system but may boot the new image next, as after a one-time choice in the boot menu. This cannot
    /// be checked if the node does not report its default entry, as with GRUB.
    /// </summary>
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

    /// <summary>Finds the node's last upgrade; null if neither the Node nor the state folder has a mark that matches the machine.</summary>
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
