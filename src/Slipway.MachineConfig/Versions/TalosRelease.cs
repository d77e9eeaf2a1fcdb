namespace Slipway.MachineConfig.Versions;

/// <summary>Properties of one Talos minor release.</summary>
/// <param name="Line">The minor version, such as <c>1.13</c>.</param>
/// <param name="KubernetesFirst">The oldest Kubernetes minor that it supports.</param>
/// <param name="KubernetesLast">The newest Kubernetes minor that it supports.</param>
public sealed record TalosRelease(string Line, int KubernetesFirst, int KubernetesLast)
{
    /// <summary>The Talos minor versions that this Slipway release knows, oldest first.</summary>
    public static IReadOnlyList<TalosRelease> Supported { get; } =
    [
        .. VersionTable.Known.Talos.Lines.Select(known => new TalosRelease(
            known.Line.ToString(),
            known.Kubernetes!.First.Minor,
            known.Kubernetes.Last!.Minor
        )),
    ];

    /// <summary>The range of supported Talos minor versions, for messages.</summary>
    public static string SupportedRange { get; } = VersionTable.Known.Talos.Range;

    /// <summary>The range of supported Kubernetes minor versions, such as <c>1.31 to 1.36</c>.</summary>
    public string KubernetesRange => $"1.{KubernetesFirst} to 1.{KubernetesLast}";

    /// <summary>Returns the release for a Talos version; null if Slipway does not know its minor version.</summary>
    public static TalosRelease? ForVersion(ReleaseVersion talos) => Supported.FirstOrDefault(release => release.Line == talos.Line);

    /// <summary>
    /// Returns the release for a Talos version, extrapolated if the version is unknown. So far, each Talos minor version has shifted its
    /// Kubernetes range up by one.
    /// </summary>
    internal static TalosRelease Assume(ReleaseVersion talos)
    {
        var nearest = VersionTable.Known.Talos.FindNearest(talos);
        var ahead = talos.Minor - nearest.Line.Minor;
        return new TalosRelease(talos.Line, nearest.Kubernetes!.First.Minor + ahead, nearest.Kubernetes.Last!.Minor + ahead);
    }

    internal string DescribeMisfit(ReleaseVersion kubernetes) => $"Talos {Line} does not support Kubernetes {kubernetes}";

    /// <summary>
    /// Returns the installer image that Talos' config generator uses (<c>pkg/images</c>, DefaultInstallerImage). From 1.14, the ghcr.io
    /// repository gets no new tags, and the Image Factory installer without extensions replaces it.
    /// </summary>
    public static string DefaultInstaller(ReleaseVersion talos) =>
        talos.IsAtLeast(1, 14) ? $"factory.talos.dev/metal-installer/{EmptySchematic}:{talos}" : $"ghcr.io/siderolabs/installer:{talos}";

    public bool Supports(ReleaseVersion kubernetes) =>
        kubernetes.Major == 1 && kubernetes.Minor >= KubernetesFirst && kubernetes.Minor <= KubernetesLast;

    /// <summary>Id of the image factory's schematic without any customization: the SHA-256 of its canonical form.</summary>
    private const string EmptySchematic = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";
}
