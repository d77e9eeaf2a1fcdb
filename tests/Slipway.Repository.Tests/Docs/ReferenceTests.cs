using System.Text.RegularExpressions;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Specs;

namespace Slipway.Repository.Tests.Docs;

/// <summary>The generated pages say what the code says.</summary>
public sealed partial class ReferenceTests
{
    private const string WriteVariable = "SLIPWAY_WRITE_DOCS";

    private const string WriteCommand =
        $"{WriteVariable}=1 dotnet run -c Release --project tests/Slipway.Repository.Tests -- --filter-class '*.Docs.*'";

    private static readonly Dictionary<string, Func<string>> s_generators = new(StringComparer.Ordinal)
    {
        ["docs/reference/cluster-yaml.md"] = SpecReference.Generate,
        ["docs/reference/commands.md"] = CommandReference.Generate,
        ["docs/reference/limits.md"] = LimitReference.Generate,
        ["docs/reference/variables.md"] = VariableReference.GenerateForEnvironment,
        ["docs/reference/versions.md"] = VersionReference.Generate,
        ["talos-patches/variables.md"] = VariableReference.GenerateForPatches,
        ["tests/faults.md"] = FaultReference.Generate,
    };

    public static TheoryData<string> Pages => [.. s_generators.Keys];

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_is_what_the_code_generates(string page) => AssertCurrent(page, s_generators[page]());

    [Fact]
    public async Task The_page_of_metrics_is_what_the_code_generates_and_has_each_metric_that_the_sources_name()
    {
        var (page, sources) = (await MetricReference.GenerateAsync(), Path.Combine(SourceTree.Root, "src"));
        var named = SourceTree
            .Files(sources)
            .SelectMany(file => MetricName().Matches(File.ReadAllText(Path.Combine(sources, file))))
            .ToList();

        AssertCurrent("docs/reference/metrics.md", page);
        Assert.NotEmpty(named);
        Assert.All(named, name => Assert.Contains($"\n| `{name.Value}` |", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_environment_variables_are_those_that_the_sources_read()
    {
        var sources = Path.Combine(SourceTree.Root, "src");
        var read = SourceTree
            .Files(sources)
            .SelectMany(file => EnvironmentVariable().Matches(File.ReadAllText(Path.Combine(sources, file))))
            .Select(match => match.Groups["name"].Value);

        AssertDescribed(read, VariableReference.OfEnvironment);
    }

    [Fact]
    public void The_patch_variables_are_those_that_the_patches_use_and_the_renderer_offers()
    {
        var spec = SpecReader.Read("cluster.yaml", GoodSpecs.Complete).Spec!;
        var requests = spec.Nodes.Select(node => new RenderRequest
        {
            Spec = spec,
            Node = node,
            Secrets = TestSecrets.Bundle,
            CiliumValues = null,
        });
        string[] lists = [PatchVariables.EachNic, PatchVariables.EachMember, PatchVariables.EachDisk];
        var offered = requests.SelectMany(request =>
            lists
                .SelectMany(list => PatchVariables.Each(list, request.Node, request.Node.Interface).SelectMany(item => item))
                .Concat(request.Node.Interfaces.SelectMany(link => LinkVariables.Values(link, spec.Network, classic: true)))
                .Select(value => value.Name)
                .Concat(PatchVariables.Values(request).Keys)
        );

        AssertDescribed(offered.Concat(VariableReference.FindPatchUses().Select(use => use.Key)), VariableReference.OfPatches);
    }

    private static void AssertCurrent(string page, string generated)
    {
        var path = Path.Combine(SourceTree.Root, page);
        if (Environment.GetEnvironmentVariable(WriteVariable) == "1")
        {
            // By a rename, because the tests of links read the page meanwhile.
            File.WriteAllText(path + ".new", generated);
            File.Move(path + ".new", path, overwrite: true);
        }

        var written = File.Exists(path) ? File.ReadAllText(path) : "";
        string[] differences =
        [
            .. written.Split('\n').Except(generated.Split('\n')).Take(5).Select(line => $"- {line}"),
            .. generated.Split('\n').Except(written.Split('\n')).Take(5).Select(line => $"+ {line}"),
        ];
        Assert.True(written == generated, $"{page} is out of date. Run: {WriteCommand}\n{string.Join('\n', differences)}");
    }

    private static void AssertDescribed(IEnumerable<string> found, IEnumerable<(string Name, string Meaning)> described)
    {
        var (names, listed) = (found.ToHashSet(), described.Select(variable => variable.Name).ToHashSet());
        Assert.True(
            names.SetEquals(listed),
            $"In {nameof(VariableReference)}, add [{string.Join(", ", names.Except(listed))}] and remove "
                + $"[{string.Join(", ", listed.Except(names))}]. Then run: {WriteCommand}"
        );
    }

    /// <summary>Any name with Slipway's prefix, and any name that is read or kept in a constant for reading.</summary>
    [GeneratedRegex(
        """
            "(?<name>SLIPWAY_[A-Z0-9_]+)"|(?:Variable\(|environment\(|Variable = )"(?<name>[A-Za-z][A-Za-z0-9_]+)"
            """
    )]
    private static partial Regex EnvironmentVariable();

    [GeneratedRegex("(?<=\")slipway_[a-z_]+(?=\")")]
    private static partial Regex MetricName();
}
