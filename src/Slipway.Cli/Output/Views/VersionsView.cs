using Slipway.Core.Versions;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the results of 'slipway versions'.</summary>
internal static class VersionsView
{
    public static void Write(IAnsiConsole console, VersionReport report, DateTimeOffset now)
    {
        console.Table(
            report.Products,
            new("PRODUCT", row => row.Product),
            new("RUNNING", row => row.Runs.Count == 0 ? null : string.Join('\n', row.Runs)),
            new("SPEC", row => row.Spec.Count == 0 ? null : string.Join('\n', row.Spec)),
            new("NEWEST PATCH", row => row.NewestPatch),
            new("KNOWN", row => row.Known),
            new(
                "FIXES UNTIL",
                row => row.HasEnded ? $"ended {row.EndOfLife}" : row.EndOfLife,
                row => row.HasEnded ? Color.Yellow : Color.Default
            )
        );
        console.WriteLine();
        foreach (var gap in report.Unknown)
        {
            console.Paragraph("Unknown: ", PlainText.Escape(gap), "yellow");
        }

        Write(console, report.Failures);
        console.Paragraph("Next step: ", $"{report.Advice}.");
        console.Paragraph("", $"The {VersionTable.Known.DescribeAge(now)}.");
    }

    public static void Write(IAnsiConsole console, KnownVersions known, DateTimeOffset now)
    {
        console.Table(
            known.Releases,
            new("PRODUCT", release => release.Product),
            new("VERSION", release => release.Line),
            new("NEWEST PATCH", release => release.Newest),
            new("FIXES UNTIL", release => release.EndOfLife),
            new("KUBERNETES", release => release.Kubernetes),
            new("ETCD", release => release.Etcd)
        );
        console.WriteLine();
        console.Table(
            known.Solana,
            new("CLUSTER", floor => floor.Cluster),
            new("OLDEST AGAVE", floor => floor.OldestAgave),
            new("RECOMMENDED", floor => floor.RecommendedAgave)
        );
        console.WriteLine();
        Write(console, known.Failures);
        console.Paragraph("", $"The {VersionTable.Known.DescribeAge(now)}; -o json has the source of each row.");
    }

    private static void Write(IAnsiConsole console, IEnumerable<KnownVersions.Failure> failures)
    {
        foreach (var failure in failures)
        {
            console.Paragraph("Note: ", $"{failure.Message}; {failure.Fix} ({failure.Source}).");
        }
    }
}
