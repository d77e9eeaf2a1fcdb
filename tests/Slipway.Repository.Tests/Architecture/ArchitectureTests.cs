using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Slipway.Core.Running;

namespace Slipway.Repository.Tests.Architecture;

public sealed class ArchitectureTests
{
    private const int LongestFile = 500;

    private const int LongestLine = 140;

    private static readonly string Sources = Path.Combine(SourceTree.Root, "src");

    [Fact]
    public void Projects_reference_each_other_along_the_arrows_only()
    {
        var references = SourceTree.References(Sources);

        Assert.Contains("Slipway.Cli", references.Keys);
        Assert.Empty(ProjectArrows.Violations(references));
    }

    [Theory]
    [InlineData("Slipway.MachineConfig", "Slipway.Core")]
    [InlineData("Slipway.Core", "Slipway.Talos")]
    [InlineData("Slipway.Kubernetes", "Slipway.Talos")]
    [InlineData("Slipway.Agent", "Slipway.Core")]
    [InlineData("Slipway.Cli", "Slipway.Rehearsal")]
    [InlineData("Slipway.Newcomer", "Slipway.Core")]
    public void A_reference_against_the_arrows_is_found(string project, string target)
    {
        var references = new Dictionary<string, IReadOnlyList<string>> { [project] = [target] };

        Assert.Contains(project, Assert.Single(ProjectArrows.Violations(references)));
    }

    [Fact]
    public void No_source_file_is_longer_than_anyone_wants_to_open_on_a_bad_day()
    {
        var files = SourceTree.Files(Sources).ToList();

        Assert.NotEmpty(files);
        Assert.DoesNotContain(files, file => File.ReadLines(Path.Combine(Sources, file)).Count() > LongestFile);
    }

    /// <summary>A class takes its parts from the run in its static For(run); it does not keep the object that has everything.</summary>
    [Fact]
    public void Only_classes_that_narrow_or_carry_a_run_keep_it()
    {
        var keepers = typeof(RunContext)
            .Assembly.GetTypes()
            // The state machine of an async lambda is not marked itself, only the class around it.
            .Where(type => !new[] { type, type.DeclaringType }.Any(own => own?.IsDefined(typeof(CompilerGeneratedAttribute)) == true))
            .Where(type =>
                type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                    .Any(field => field.FieldType == typeof(RunContext))
            );

        Assert.Equal(
            ["CheckPhase", "ConnectPhase", "NewWorkersPhase", "PhaseRunner", "ReinstallCheck", "Runner", "UpConnectPhase"],
            keepers.Select(type => type.Name).Order()
        );
    }

    /// <summary>A plan and a run must see a cluster by the same code, or they come to two opinions about it.</summary>
    [Fact]
    public void Only_fact_gatherers_write_the_facts_of_a_cluster()
    {
        var writers = SourceTree
            .Files(Sources)
            .Where(file => Regex.IsMatch(File.ReadAllText(Path.Combine(Sources, file)), @"[lL]atest\.(Cluster|Nodes\[.+\]) = "))
            .ToList();

        Assert.NotEmpty(writers);
        Assert.All(writers, file => Assert.Matches(@"^Slipway\.Core/(Engine/Gathering/|.*Facts\.cs$)", file));
    }

    /// <summary>The formatter breaks code, but neither strings nor comments.</summary>
    [Theory]
    [InlineData("src")]
    [InlineData("tests")]
    public void No_source_line_is_longer_than_140_characters(string folder)
    {
        var root = Path.Combine(SourceTree.Root, folder);

        var tooLong =
            from file in SourceTree.Files(root)
            from line in File.ReadLines(Path.Combine(root, file)).Index()
            where line.Item.Length > LongestLine
            select $"{file}:{line.Index + 1}";

        Assert.Empty(tooLong);
    }

    [Fact]
    public void The_library_for_machine_configs_depends_on_the_yaml_parser_and_on_nothing_else()
    {
        var project = System.Xml.Linq.XDocument.Load(Path.Combine(Sources, "Slipway.MachineConfig", "Slipway.MachineConfig.csproj"));

        var packages = project
            .Descendants("PackageReference")
            .Where(package => (string?)package.Attribute("PrivateAssets") != "all")
            .Select(package => (string)package.Attribute("Include")!);

        Assert.Equal(["YamlDotNet"], packages);
    }
}
