using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules.Versions;

/// <summary>Helm checks no signature: the repository's server chooses what runs on every node.</summary>
internal sealed class ChartDigestRule : ISpecRule
{
    public void Check(SpecValue root, SpecFindings findings)
    {
        var chart = root.Find("cilium", "chart");
        if (chart?.Find("digest") is { } digest && (chart.Find("folder") ?? chart.Find("standIn")) is not null)
        {
            findings.Error(
                digest,
                "only chart archives have a digest",
                "'digest' with repository, oci or archive",
                "'helm package' creates an archive from a folder"
            );
        }

        if (
            chart?.Find("digest") is null
            && chart?.Find("repository") is { } repository
            && repository.Text?.StartsWith("http://", StringComparison.Ordinal) == true
        )
        {
            findings.Warning(
                repository,
                "over http the chart could be replaced by an attacker",
                "https, or a 'digest'",
                "'sha256sum' of the chart's .tgz is its digest"
            );
        }
    }
}
