using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Etcd;
using Slipway.Core.Installers;

namespace Slipway.Core.Observing;

/// <summary>Records that earlier runs left on this machine, and the marks of their upgrades on the Nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LocalObservation
{
    /// <summary>True when the secrets file is there. Without it nothing on any node can be ours.</summary>
    public bool HasSecrets { get; init; }

    /// <summary>True when a talosconfig of this cluster is there, and need not be replaced.</summary>
    public bool HasTalosconfig { get; init; }

    /// <summary>Why the talosconfig that is there has to be replaced; null when it need not, or when there is none.</summary>
    public string? TalosconfigProblem { get; init; }

    /// <summary>True when a kubeconfig is there that leads to this cluster, and will for some time.</summary>
    public bool HasKubeconfig { get; init; }

    /// <summary>Why the kubeconfig that is there has to be replaced; null when it need not, or when there is none.</summary>
    public string? KubeconfigProblem { get; init; }

    /// <summary>Of the talosconfig and the kubeconfig.</summary>
    internal IReadOnlyList<CertificateLife> Certificates { get; init; } = [];

    public BootstrapRecord? Bootstrap { get; init; }

    internal RestoreRecord? Restore { get; init; }

    /// <summary>A run of this folder began a new cluster, and none has finished it.</summary>
    internal bool IsDayZero => Bootstrap is { IsDayZero: true };

    /// <summary>Why the record of the bootstrap cannot be used; null when it can, or when there is none.</summary>
    public string? BootstrapProblem { get; init; }

    /// <summary>The installer archives that the spec names, and those that 'up' has built, by their paths.</summary>
    public IReadOnlyDictionary<string, ArchiveObservation> Archives { get; init; } = new Dictionary<string, ArchiveObservation>();

    /// <summary>Nodes that a run has upgraded, or installed by an image that they are to be upgraded from.</summary>
    public IReadOnlyDictionary<string, UpgradeRecord> Upgraded { get; init; } = new Dictionary<string, UpgradeRecord>();

    /// <summary>Nodes that a run has wiped to bring them back, and that it has not brought back to the end.</summary>
    public IReadOnlySet<string> Wiped { get; init; } = new HashSet<string>();

    /// <summary>The targets of a recent run that has not succeeded. Nodes among them may be rebooting.</summary>
    internal IReadOnlySet<string> InProgress { get; init; } = new HashSet<string>();

    /// <summary>By the name of the Node; null until Kubernetes has answered.</summary>
    internal IReadOnlyDictionary<string, UpgradeMark>? Marks { get; init; }

    /// <summary>Identifies the image's archive as an <see cref="UpgradeRecord"/> does; null without a usable archive.</summary>
    internal string? IdentifyArchive(NodeImage image) =>
        image switch
        {
            { IsBuiltByUp: true } => image.Name,
            // Many archives that a spec names have the same file name and image name.
            { Archive: { } path } => Archives.GetValueOrDefault(path)?.Digest,
            _ => null,
        };

    /// <summary>True if the record is about the archive with this digest, whether the spec named that archive or 'up' built it.</summary>
    internal bool IsRecordOf(string digest, UpgradeRecord record, NodeObservation seen) =>
        record.Image == digest || FindMarks(seen).Any(mark => mark.Image == record.Image && mark.Digest == digest);

    /// <summary>The mark on the node's Node, and the state folder's copy.</summary>
    internal IEnumerable<UpgradeMark> FindMarks(NodeObservation seen) =>
        new[]
        {
            Marks?.GetValueOrDefault(seen.Name) ?? Marks?.GetValueOrDefault(seen.Hostname?.ToLowerInvariant() ?? ""),
            Upgraded.GetValueOrDefault(seen.Name)?.Mark,
        }.OfType<UpgradeMark>();

    /// <summary>The node's last upgrade, whoever made it.</summary>
    internal UpgradeRecord? FindUpgrade(string node, NodeObservation? seen) =>
        LastUpgrade.Find(seen, this)?.Record ?? Upgraded.GetValueOrDefault(node);
}

/// <param name="Digest"><c>sha256:</c> and 64 hexadecimal digits, over the file; null when it cannot be used.</param>
/// <param name="Bytes">Size of the file.</param>
/// <param name="Problem">Why it cannot be used.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ArchiveObservation(string? Digest, long Bytes, string? Problem);

/// <param name="Image">The image that the node was last upgraded to: its reference, or the digest or name of its archive.</param>
/// <param name="WrittenIn">Id of the boot in which it was written and which it was not seen to come back from; null once it was.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UpgradeRecord(string Image, string? WrittenIn)
{
    /// <summary>In the place of an image: the node did not boot the new one.</summary>
    public const string Former = "the image from before its last upgrade";

    /// <summary>In the place of an image: a wiped machine got its config, but its system is not the one for its new role.</summary>
    internal const string BeforeWipe = "the image from before it was wiped";

    /// <summary>Extensions that the node had before that upgrade and lacked after it; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? LostExtensions { get; init; }

    /// <summary>The node came back from that upgrade without kernel arguments that it was to have.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool LacksArguments { get; init; }

    /// <summary>The image that the node left for its former system, and that its other boot entry holds now.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Left { get; init; }

    /// <summary>Null in records of older releases, and of machines that were installed.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal UpgradeMark? Mark { get; init; }

    /// <summary>After a boot of the other entry: the two change places.</summary>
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
/// The one effect of a cluster's life that may happen once. It is written before the call, so that whoever comes after a
/// crash asks the same node again instead of starting a second etcd cluster elsewhere.
/// </summary>
/// <param name="Node">Null until one was asked: a run found every machine blank, so nobody can have bootstrapped them.</param>
/// <param name="Confirmed">True once etcd answered with a member.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BootstrapRecord(string? Node, bool Confirmed)
{
    /// <summary>True from the bootstrap until a run of this folder has brought Cilium and the policies into the new cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsCilium { get; init; }

    /// <inheritdoc cref="LocalObservation.IsDayZero"/>
    internal bool IsDayZero => !Confirmed || AwaitsCilium;
}
