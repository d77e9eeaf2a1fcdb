using System.Security.Cryptography;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Kubernetes.Helm;

/// <summary>
/// Downloads charts with a digest in the spec and verifies them. helm then installs the verified copy.
/// </summary>
/// <param name="workFolder">Folder that only this user can write to.</param>
internal sealed class PinnedChart(HelmProcess helm, string workFolder)
{
    /// <summary>The maximum size of a chart in bytes, which is a hundred times the size of Cilium's chart.</summary>
    public const int Largest = 32 * 1024 * 1024;

    private static readonly TimeSpan s_fetch = TimeSpan.FromMinutes(1);

    /// <returns>Path of the archive.</returns>
    /// <exception cref="SlipwayException">
    /// Unsafe: the digest does not match. BadInput: the chart is too large. Other reasons: helm failed.
    /// </exception>
    public async Task<string> FetchAsync(ChartSource chart, string version, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(workFolder, "charts");
        var kept = Path.Combine(folder, $"{chart.Digest!["sha256:".Length..]}.tgz");
        if (File.Exists(kept) && DigestOf(kept) == chart.Digest)
        {
            return kept;
        }

        var draft = Path.Combine(folder, Guid.NewGuid().ToString("N"));
        PrivateFiles.EnsureFolder(draft);
        try
        {
            var fetched = await FetchAsync(chart, version, draft, cancellationToken);
            var found = DigestOf(fetched);
            if (found != chart.Digest)
            {
                throw new SlipwayException(
                    FailureReason.Unsafe,
                    $"the chart {ConfigRedactor.RedactMessage(chart.Location)} {version} does not match the digest in the spec"
                )
                {
                    Expected = chart.Digest,
                    Found = found,
                    Hint =
                        "nothing was installed. Compare the chart with the publisher's; if it is correct, set "
                        + "cilium.chart.digest to its digest",
                };
            }

            File.Move(fetched, kept, overwrite: true);
            return kept;
        }
        finally
        {
            Directory.Delete(draft, recursive: true);
        }
    }

    /// <summary>Puts the archive into an empty folder, unverified, and returns its path.</summary>
    public async Task<string> FetchAsync(ChartSource chart, string version, string folder, CancellationToken cancellationToken)
    {
        var source = ChartArguments.For(chart, version, workFolder);
        if (chart.Kind == ChartSourceKind.Archive)
        {
            var copy = Path.Combine(folder, "chart.tgz");
            await File.WriteAllBytesAsync(copy, Read(source[0]), cancellationToken);
            return copy;
        }

        var result = await helm.RunAsync(["pull", .. source, "--destination", folder], HelmSecrets.None, s_fetch, null, cancellationToken);
        return result.ExitCode == 0 && Directory.GetFiles(folder) is [var only]
            ? only
            : throw HelmErrors.From(result, $"fetching the chart {chart.Location} {version}");
    }

    private static string DigestOf(string path) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Read(path)))}";

    private static byte[] Read(string path)
    {
        try
        {
            return RegularFile.ReadBytes(path, Largest);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"cilium.chart: {error.Message}", error)
            {
                Expected = $"a chart archive (.tgz), of at most {Largest >> 20} MiB",
                Hint = "nothing was installed; check that cilium.chart names Cilium's chart",
            };
        }
    }
}
