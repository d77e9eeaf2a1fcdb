using System.ComponentModel;

namespace Slipway.Core.Cilium;

/// <summary>Properties of one Cilium minor release.</summary>
/// <param name="Line">The minor version, such as <c>1.16</c>.</param>
/// <param name="TestedKubernetesFirst">The oldest Kubernetes minor version that Cilium's end-to-end tests ran on; null if unknown.</param>
/// <param name="TestedKubernetesLast">The newest Kubernetes minor version that those tests ran on.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CiliumRelease(string Line, int? TestedKubernetesFirst, int? TestedKubernetesLast)
{
    /// <summary>The Cilium minor versions for which Slipway generates Helm values, oldest first.</summary>
    public static IReadOnlyList<CiliumRelease> Supported { get; } =
    [
        .. VersionTable.Known.Cilium.Lines.Select(known => new CiliumRelease(
            known.Line.ToString(),
            known.Kubernetes?.First.Minor,
            known.Kubernetes?.Last?.Minor
        )),
    ];

    public static string SupportedRange { get; } = VersionTable.Known.Cilium.Range;

    /// <summary>The tested Kubernetes versions, such as <c>1.27 to 1.30</c>; null if unknown.</summary>
    public string? TestedRange => TestedKubernetesFirst is null ? null : $"1.{TestedKubernetesFirst} to 1.{TestedKubernetesLast}";

    /// <summary>Returns null if Slipway does not know this minor version.</summary>
    public static CiliumRelease? ForVersion(ReleaseVersion cilium) => Supported.FirstOrDefault(release => release.Line == cilium.Line);

    /// <summary>Whether this Cilium minor version was tested on the Kubernetes version; null if unknown.</summary>
    public bool? WasTestedOn(ReleaseVersion kubernetes) =>
        TestedKubernetesFirst is null
            ? null
            : kubernetes.Major == 1 && kubernetes.Minor >= TestedKubernetesFirst && kubernetes.Minor <= TestedKubernetesLast;
}
