using System.ComponentModel;

namespace Slipway.Core.Cilium;

/// <summary>Properties of one Cilium minor release.</summary>
/// <param name="Line"><c>1.16</c></param>
/// <param name="TestedKubernetesFirst">The oldest Kubernetes minor that Cilium's end-to-end tests ran on; null when we do not know.</param>
/// <param name="TestedKubernetesLast">The newest.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CiliumRelease(string Line, int? TestedKubernetesFirst, int? TestedKubernetesLast)
{
    /// <summary>The lines whose values Slipway writes, from old to new.</summary>
    public static IReadOnlyList<CiliumRelease> Supported { get; } =
    [
        .. VersionTable.Known.Cilium.Lines.Select(known => new CiliumRelease(
            known.Line.ToString(),
            known.Kubernetes?.First.Minor,
            known.Kubernetes?.Last?.Minor
        )),
    ];

    public static string SupportedRange { get; } = VersionTable.Known.Cilium.Range;

    /// <summary><c>1.27 to 1.30</c>, or null when we do not know.</summary>
    public string? TestedRange => TestedKubernetesFirst is null ? null : $"1.{TestedKubernetesFirst} to 1.{TestedKubernetesLast}";

    /// <summary>Null when Slipway does not know the line.</summary>
    public static CiliumRelease? ForVersion(ReleaseVersion cilium) => Supported.FirstOrDefault(release => release.Line == cilium.Line);

    /// <summary>Null when we do not know what the line was tested on.</summary>
    public bool? WasTestedOn(ReleaseVersion kubernetes) =>
        TestedKubernetesFirst is null
            ? null
            : kubernetes.Major == 1 && kubernetes.Minor >= TestedKubernetesFirst && kubernetes.Minor <= TestedKubernetesLast;
}
