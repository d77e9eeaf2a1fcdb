using Slipway.Core.Versions;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Docs;
using static Slipway.Testing.Docs.Page;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates docs/reference/versions.md from the table that the program checks versions against.</summary>
internal static class VersionReference
{
    public static string Generate()
    {
        var known = KnownVersions.Create(VersionTable.Known);
        var page = new Page("Supported versions").Add(
            $"""
            Slipway supports the following versions, as of {known.Date}. [Compatibility](compatibility.md) says which of them have been
            tested. `slipway versions --known -o json` prints the source of each row. A dash means that the value is unknown, and some
            end-of-life dates are estimates. To use a newer version, see [Upgrade](../how-to/upgrade.md).
            """
        );
        AddProduct("Talos", kubernetesColumn: "Supports Kubernetes");
        AddProduct("Kubernetes", kubernetesColumn: null);
        AddProduct("Cilium", kubernetesColumn: "Tested by its developers with Kubernetes");
        AddProduct("Agave", kubernetesColumn: null);
        return page.AddTable(
                ["Solana cluster", "Oldest Agave", "Recommended Agave"],
                known.Solana.Select(floor => new[] { floor.Cluster, floor.OldestAgave, floor.RecommendedAgave })
            )
            .Add("## Combinations that are known to fail")
            .AddTable(
                ["Problem", "Fix", "Source"],
                known.Failures.Select(failure => new[] { Escape(failure.Message), Escape(failure.Fix), Escape(failure.Source) })
            )
            .ToString();

        void AddProduct(string product, string? kubernetesColumn)
        {
            string[] columns =
            [
                "Version",
                "Newest known release",
                "End of life",
                .. kubernetesColumn is null ? [] : new[] { kubernetesColumn },
            ];
            var rows = known
                .Releases.Where(release => release.Product == product)
                .Select(release => new[] { release.Line, release.Newest ?? "-", release.EndOfLife ?? "-", release.Kubernetes ?? "-" });
            page.Add($"## {product}").AddTable(columns, rows.Select(row => row[..columns.Length]));
        }
    }
}
