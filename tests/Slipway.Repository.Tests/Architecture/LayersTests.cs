using System.Text.RegularExpressions;
using Slipway.Core.Running;

namespace Slipway.Repository.Tests.Architecture;

/// <summary>The folders of Slipway.Core show its design: src/README.md describes it.</summary>
public sealed partial class LayersTests
{
    /// <summary>From the bottom to the top.</summary>
    private static readonly string[] s_layers = ["Common", "Spec", "Engine", "Subsystems", "Checks", "Authoring", "Operations"];

    private static readonly string s_core = Path.Combine(SourceTree.Root, "src", "Slipway.Core");

    private static readonly IReadOnlyList<FileReference> s_references = FileReferences.Read(s_core, typeof(RunContext).Assembly.Location);

    [Fact]
    public void Every_file_lies_in_a_layer() =>
        Assert.DoesNotContain(SourceTree.Files(s_core), file => !s_layers.Contains(file.Split('/')[0]));

    private static readonly Regex s_impure = ReadImpureFiles();

    [Fact]
    public void A_layer_uses_only_those_below_it() => AssertNone(Upward(s_references));

    [Fact]
    public void A_module_of_the_validators_uses_only_those_before_it()
    {
        string[] modules = ["Workload", "Validation", "Rpc", "Switching", "Status", "Rollout"];

        Assert.DoesNotContain(SourceTree.Files(s_core), file => FindModule(file) < 0);
        AssertNone(s_references.Where(used => FindModule(used.From) < FindModule(used.To)));

        int? FindModule(string file) => file.Split('/') is ["Subsystems", "Validators", var module, ..] ? modules.IndexOf(module) : null;
    }

    [Fact]
    public void Folders_beside_each_other_form_no_cycle() => AssertNone(InCycles(s_references));

    /// <summary>
    /// The compiler keeps files, sockets, clocks and tasks out of planning; this keeps it from calling what may use them.
    /// Only the list of phases and its reader know both: what plans a phase, and what carries it out.
    /// </summary>
    [Fact]
    public void Planning_uses_nothing_that_touches_the_world() =>
        AssertNone(
            s_references.Where(used =>
                !s_impure.IsMatch(used.From)
                && used.From is not ("Operations/Up/UpPhases.cs" or "Operations/Up/Planner.cs")
                && s_impure.IsMatch(used.To)
            )
        );

    [Theory]
    [InlineData("Operations/Up/Planner.cs", "Operations/Up/UpPhases.cs")]
    [InlineData("Operations/Up/UpPhases.cs", "Engine/Plans/PhaseIds.cs")]
    [InlineData("Engine/Plans/Plan.cs", "Engine/Plans/PlannedAction.cs")]
    public void Calls_constants_and_signatures_count_as_references(string from, string to) =>
        Assert.Contains(new FileReference(from, to), s_references);

    [Fact]
    public void An_upward_reference_and_a_cycle_through_subfolders_are_found()
    {
        FileReference[] cycle =
        [
            new("Subsystems/A/Effects/X.cs", "Subsystems/B/Y.cs"),
            new("Subsystems/B/Y.cs", "Subsystems/C/Z.cs"),
            new("Subsystems/C/Z.cs", "Subsystems/A/W.cs"),
        ];
        FileReference upward = new("Spec/S.cs", "Subsystems/A/W.cs");

        Assert.Equal([upward], Upward([.. cycle, upward]));
        Assert.Equal(cycle, InCycles([.. cycle, upward]));
        Assert.Empty(InCycles(cycle[1..]));
    }

    private static IEnumerable<FileReference> Upward(IEnumerable<FileReference> references) =>
        references.Where(used => s_layers.IndexOf(used.From.Split('/')[0]) < s_layers.IndexOf(used.To.Split('/')[0]));

    /// <summary>A folder counts with all that lies below it. The weakest arrows of a cycle come first.</summary>
    private static IEnumerable<FileReference> InCycles(IEnumerable<FileReference> references)
    {
        var arrows = references.GroupBy(Siblings).Where(arrow => arrow.Key.From.Length > 0).ToList();
        var targets = arrows.ToLookup(arrow => arrow.Key.From, arrow => arrow.Key.To);
        return arrows.Where(arrow => Reaches(arrow.Key.To, arrow.Key.From, [])).OrderBy(arrow => arrow.Count()).SelectMany(arrow => arrow);

        bool Reaches(string from, string to, HashSet<string> seen) =>
            from == to || (seen.Add(from) && targets[from].Any(next => Reaches(next, to, seen)));
    }

    /// <summary>The two folders at which the paths part; empty when one file lies in or below the other's folder.</summary>
    private static (string From, string To) Siblings(FileReference used)
    {
        var (from, to) = (used.From.Split('/')[..^1], used.To.Split('/')[..^1]);
        var depth = from.Zip(to).TakeWhile(names => names.First == names.Second).Count() + 1;
        return depth > Math.Min(from.Length, to.Length) ? ("", "") : (string.Join('/', from[..depth]), string.Join('/', to[..depth]));
    }

    private static void AssertNone(IEnumerable<FileReference> found)
    {
        var lines = found.Take(15).Select(used => $"{used.From} uses {used.To}").ToList();
        Assert.True(lines.Count == 0, string.Join('\n', lines));
    }

    /// <summary>Matches the files that may have side effects. The compiler reads the same list of folders.</summary>
    private static Regex ReadImpureFiles()
    {
        var folders = FolderList().Match(File.ReadAllText(Path.Combine(s_core, ".editorconfig"))).Groups[1].Value;
        return new($"^({folders.Replace(',', '|')})/|/Effects/");
    }

    [GeneratedRegex(@"\[\{(.+)\}/")]
    private static partial Regex FolderList();
}
