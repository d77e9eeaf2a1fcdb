using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Versions;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.MachineConfig.Tests.Versions;

/// <summary>What must hold of versions.txt, whichever rows it gets.</summary>
public sealed class VersionTableTests
{
    private static readonly VersionTable s_table = VersionTable.Known;

    [Fact]
    public void Lines_go_from_old_to_new_and_have_the_columns_that_the_code_reads()
    {
        foreach (var product in (KnownProduct[])[s_table.Talos, s_table.Kubernetes, s_table.Cilium])
        {
            Assert.Equal(Enumerable.Range(product.Lines[0].Line.Minor, product.Lines.Count), product.Lines.Select(line => line.Line.Minor));
            Assert.All(product.Lines, line => Assert.Equal($"{line.Line}", line.Newest?.Line));
        }

        Assert.All(s_table.Talos.Lines, line => Assert.True(line is { Kubernetes.Last: not null, Etcd: not null, Linux: not null }));
        Assert.All(s_table.Talos.Lines, line => Assert.NotNull(s_table.Kubernetes.Find(line.Kubernetes!.Last!)));
        Assert.All(s_table.Solana, floor => Assert.NotNull(s_table.Agave.Find(floor.Oldest)));
    }

    [Fact]
    public void A_row_that_lacks_a_column_is_named()
    {
        var error = Assert.Throws<FormatException>(() => new VersionTable(["[Talos]", "line  newest  source", "1.2  nowhere"]));

        Assert.Contains("'1.2  nowhere'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.12.1", "1.19.6", null, 0)]
    [InlineData("1.12.2", "1.18.6", null, 1)]
    [InlineData("1.12.4", "1.19.6", null, 1)]
    [InlineData("1.12.5", "1.19.6", null, 0)]
    [InlineData("1.13.9", "1.18.7", null, 0)]
    [InlineData("1.13.9", "1.18.8", null, 1)]
    [InlineData("1.13.9", "1.19.0", null, 0)]
    [InlineData("1.14.9", "1.20.1", "7.2.3", 1)]
    [InlineData("1.14.9", "1.20.2", "7.2.3", 0)]
    [InlineData("1.14.9", "1.20.1", "7.1.9", 0)]
    [InlineData("1.15.0", "1.20.1", null, 1)]
    [InlineData("1.15.0", "1.19.7", null, 1)]
    [InlineData("1.15.0", "1.19.8", "7.3.0", 0)]
    [InlineData("1.99.0", "1.20.1", null, 1)]
    public void A_reported_failure_needs_all_of_its_versions(string talos, string cilium, string? linux, int count) =>
        Assert.Equal(
            count,
            s_table
                .FindFailures(ReleaseVersion.Parse(talos), ReleaseVersion.Parse(cilium), linux is null ? null : ReleaseVersion.Parse(linux))
                .Count(failure => failure.When is null)
        );

    [Fact]
    public void The_draft_for_each_Talos_fits_together_and_is_not_known_to_fail() => Assert.All(s_table.Talos.Lines, line =>
        {
            var talos = DraftVersions.ChooseTalos(new ReleaseVersion(1, line.Line.Minor, 0));
            var kubernetes = DraftVersions.ChooseKubernetes(talos);
            var cilium = DraftVersions.ChooseCilium(kubernetes);

            Assert.Equal(line.Newest, talos);
            Assert.True(line.Kubernetes!.Holds(kubernetes) && s_table.Cilium.Find(cilium)!.Kubernetes!.Holds(kubernetes));
            Assert.DoesNotContain(s_table.FindFailures(talos, cilium), failure => failure.When is null);
        });

    [Fact]
    public void A_new_cluster_on_Talos_1_13_gets_Kubernetes_1_36_8_or_later() =>
        Assert.True(DraftVersions.ChooseKubernetes(new ReleaseVersion(1, 13, 9)) >= new ReleaseVersion(1, 36, 8));

    [Fact]
    public void From_every_valid_spec_the_next_steps_lead_to_the_newest_versions_one_minor_at_a_time()
    {
        var sample = Sample.Desired().Spec;
        var starts =
            from talos in s_table.Talos.Lines
            from kubernetes in s_table.Kubernetes.Lines
            from cilium in s_table.Cilium.Lines
            where talos.Kubernetes!.Holds(kubernetes.Newest!)
            select sample with
            {
                Talos = talos.Newest! with { Patch = 0 },
                Kubernetes = kubernetes.Newest! with { Patch = 0 },
                Cilium = sample.Cilium with { Version = cilium.Newest! with { Patch = 0 } },
            };

        Assert.All(starts, spec =>
        {
            while (UpgradePath.FindNext(spec) is { } step)
            {
                var before = UsedVersion.List(spec).Single(used => used.Key == step.Key).Version;
                Assert.True(step.Version > before && step.Version.Minor - before.Minor <= 1, $"{before} to {step.Version}");
                spec = step.Key switch
                {
                    "talos.version" => spec with { Talos = step.Version },
                    "kubernetes.version" => spec with { Kubernetes = step.Version },
                    _ => spec with { Cilium = spec.Cilium with { Version = step.Version } },
                };
                Assert.True(TalosRelease.ForVersion(spec.Talos)!.Supports(spec.Kubernetes), $"{spec.Talos} with {spec.Kubernetes}");
            }

            Assert.Equal((s_table.Talos.Last.Newest, s_table.Cilium.Last.Newest), (spec.Talos, spec.Cilium.Version));
            Assert.True(spec.Kubernetes >= DraftVersions.ChooseKubernetes(spec.Talos));
        });
    }

    [Fact]
    public void Only_generated_pages_spell_the_range_of_known_versions()
    {
        var (sources, docs) = (Path.Combine(SourceTree.Root, "src"), Path.Combine(SourceTree.Root, "docs"));
        var writtenPages = Directory
            .GetFiles(docs, "*.md", SearchOption.AllDirectories)
            .Where(page => Path.GetFileName(page) is not ("cluster-yaml.md" or "commands.md" or "versions.md"));
        var files = SourceTree.Files(sources).Select(file => Path.Combine(sources, file)).Concat(writtenPages);

        Assert.Empty(
            from file in files
            from line in File.ReadLines(file)
            // A comment records what somebody has read in those releases, which a new row does not change.
            where !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
            where
                line.Contains(s_table.Talos.Range, StringComparison.Ordinal)
                || line.Contains(s_table.Cilium.Range, StringComparison.Ordinal)
            select $"{file}: {line}"
        );
    }
}
