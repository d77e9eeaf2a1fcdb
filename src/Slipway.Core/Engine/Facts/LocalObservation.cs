using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Etcd;
using Slipway.Core.Installers;

namespace Slipway.Core.Observing;

/// <summary>What earlier runs recorded: the files in this machine's state folder, and the upgrade annotations on the Nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LocalObservation
{
    /// <summary>True if the secrets file exists. Without it, no node can belong to this cluster.</summary>
    public bool HasSecrets { get; init; }

    /// <summary>True if a talosconfig for this cluster exists and does not need to be replaced.</summary>
    public bool HasTalosconfig { get; init; }

    /// <summary>Why the existing talosconfig must be replaced; null if it is fine or does not exist.</summary>
    public string? TalosconfigProblem { get; init; }

    /// <summary>True if a kubeconfig for this cluster exists and does not expire soon.</summary>
    public bool HasKubeconfig { get; init; }

    /// <summary>Why the existing kubeconfig must be replaced; null if it is fine or does not exist.</summary>
    public string? KubeconfigProblem { get; init; }

    /// <summary>The certificates in the talosconfig and the kubeconfig.</summary>
    internal IReadOnlyList<CertificateLife> Certificates { get; init; } = [];

    public BootstrapRecord? Bootstrap { get; init; }

    internal RestoreRecord? Restore { get; init; }

    /// <summary>True if a run from this state folder started to create a cluster, and no run has finished it.</summary>
    internal bool IsDayZero => Bootstrap is { IsDayZero: true };

    /// <summary>Why the bootstrap record is unusable; null if it is usable or does not exist.</summary>
    public string? BootstrapProblem { get; init; }

    /// <summary>The installer archives that the spec names, and those that 'up' has built, by their paths.</summary>
    public IReadOnlyDictionary<string, ArchiveObservation> Archives { get; init; } = new Dictionary<string, ArchiveObservation>();

    /// <summary>The nodes that a run has upgraded, or has installed from an image that still needs an upgrade.</summary>
    public IReadOnlyDictionary<string, UpgradeRecord> Upgraded { get; init; } = new Dictionary<string, UpgradeRecord>();

    /// <summary>The nodes that a run has wiped for a reinstall that has not finished.</summary>
    public IReadOnlySet<string> Wiped { get; init; } = new HashSet<string>();

    /// <summary>The nodes that the current run has wiped. Unlike <see cref="Wiped"/>, this is not stored.</summary>
    internal IReadOnlyList<string> WipedByThisRun { get; init; } = [];

    /// <summary>For each node that a removal has powered off, the ID of its last boot.</summary>
    internal IReadOnlyDictionary<string, string> PoweredOff { get; init; } = new Dictionary<string, string>();

    /// <summary>The targets of a recent run that is still running or did not succeed. Nodes among them may be rebooting.</summary>
    internal IReadOnlySet<string> InProgress { get; init; } = new HashSet<string>();

    /// <summary>The upgrade annotations by Node name; null until Kubernetes has responded.</summary>
    internal IReadOnlyDictionary<string, UpgradeMark>? Marks { get; init; }

    /// <summary>
    /// Returns the identifier under which an <see cref="UpgradeRecord"/> stores the image's installer archive; null if there is no usable
    /// archive.
    /// </summary>
    internal string? IdentifyArchive(NodeImage image) =>
        image switch
        {
            { IsBuiltByUp: true } => image.Name,
            // Use the digest, because different archives in a spec often have the same file name and image name.
            { Archive: { } path } => Archives.GetValueOrDefault(path)?.Digest,
            _ => null,
        };

    /// <summary>True if the record is about the archive with this digest, whether the spec named that archive or 'up' built it.</summary>
    internal bool IsRecordOf(string digest, UpgradeRecord record, NodeObservation seen) =>
        record.Image == digest || FindMarks(seen).Any(mark => mark.Image == record.Image && mark.Digest == digest);

    /// <summary>Returns the node's upgrade marks: the annotation on its Node, and the copy in the state folder.</summary>
    internal IEnumerable<UpgradeMark> FindMarks(NodeObservation seen) =>
        new[]
        {
            Marks?.GetValueOrDefault(seen.Name) ?? Marks?.GetValueOrDefault(seen.Hostname?.ToLowerInvariant() ?? ""),
            Upgraded.GetValueOrDefault(seen.Name)?.Mark,
        }.OfType<UpgradeMark>();

    /// <summary>Finds the node's last upgrade, regardless of which operator or daemon ran it.</summary>
    internal UpgradeRecord? FindUpgrade(string node, NodeObservation? seen) =>
        LastUpgrade.Find(seen, this)?.Record ?? Upgraded.GetValueOrDefault(node);
}

/// <param name="Digest">The file's digest, <c>sha256:</c> and 64 hexadecimal digits; null if the file is unusable.</param>
/// <param name="Bytes">Size of the file.</param>
/// <param name="Problem">Why the file is unusable.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ArchiveObservation(string? Digest, long Bytes, string? Problem);

/// <param name="Image">The image that the node was last upgraded to: its reference, or the digest or name of its archive.</param>
/// <param name="WrittenIn">The ID of the boot in which the image was written; null once the node is seen to have rebooted.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UpgradeRecord(string Image, string? WrittenIn)
{
    /// <summary>Stored instead of an image if the node did not boot the new image.</summary>
    public const string Former = "the image from before its last upgrade";

    /// <summary>
    /// Stored instead of an image if a wiped machine got its config but still runs the image that it had before the wipe.
    /// </summary>
    internal const string BeforeWipe = "the image from before it was wiped";

    /// <summary>Extensions that the node had before that upgrade and lacked after it; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? LostExtensions { get; init; }

    /// <summary>True if the node booted after that upgrade without some of its expected kernel arguments.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool LacksArguments { get; init; }

    /// <summary>The image that the node was rolled back from, which its other boot entry holds.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Left { get; init; }

    /// <summary>A copy of the Node's upgrade annotation; null in records of installs, and in records from older Slipway releases.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal UpgradeMark? Mark { get; init; }

    /// <summary>Returns the record after the node boots its other entry, with the two images swapped.</summary>
    internal UpgradeRecord Swap() =>
        this with
        {
            Image = Left ?? Former,
            Left = Left is null ? Image : null,
            WrittenIn = null,
            Mark = null,
        };
}

/// <summary>
/// Records the etcd bootstrap, which may happen only once in a cluster's life. It is written before the call, so that a run after a crash
/// retries on the same node instead of starting a second etcd cluster elsewhere.
/// </summary>
/// <param name="Node">The node that was asked to bootstrap. Null if a run found every machine blank and has not sent the call yet.</param>
/// <param name="Confirmed">True once etcd has listed a member.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BootstrapRecord(string? Node, bool Confirmed)
{
    /// <summary>True from the bootstrap until a run from this state folder has installed Cilium and the policies.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsCilium { get; init; }

    /// <inheritdoc cref="LocalObservation.IsDayZero"/>
    internal bool IsDayZero => !Confirmed || AwaitsCilium;
}
