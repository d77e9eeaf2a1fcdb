using System.ComponentModel;
using System.Reflection;

namespace Slipway.Repository.Tests.Released;

/// <summary>Holds the public types and members in the files of <c>Api</c>. <see cref="Snapshot"/> says how to record a new one.</summary>
public sealed class PublicApiTests
{
    // slipway-probe is shipped as native code only, so nothing can reference it.
    public static TheoryData<string> Projects =>
        [
            .. SourceTree
                .References(Path.Combine(SourceTree.Root, "src"))
                .Keys.Where(project => project is not ("Slipway.Probe" or "Slipway.Analyzers")),
        ];

    public static TheoryData<string> ProjectsThatAreNoLibraries =>
        [.. Projects.Select(row => row.Data).Where(project => !IsLibrary(project))];

    [Theory]
    [MemberData(nameof(Projects))]
    public void The_public_api_is_the_recorded_one(string project)
    {
        var recorded = RecordedTypes(project);
        // Recording must not be a way around the next test.
        var lines = PublicApi.Lines(Load(project)).Where(line => IsLibrary(project) || recorded.Contains(Snapshot.Owner(line)));

        Snapshot.AssertHolds($"Api/{project}.txt", lines);
    }

    [Theory]
    [MemberData(nameof(ProjectsThatAreNoLibraries))]
    public void Only_the_two_libraries_get_new_public_types(string project)
    {
        var added = PublicApi.Lines(Load(project)).Select(Snapshot.Owner).Except(RecordedTypes(project)).ToList();

        Assert.True(added.Count == 0, $"Make these internal; all projects see each other's internals: {string.Join(", ", added)}");
    }

    [Fact]
    public void Editors_offer_a_user_of_the_Talos_client_the_types_that_it_returns_and_not_the_plumbing_of_the_core()
    {
        var types = Load("Slipway.Core").GetExportedTypes().Where(type => !type.IsNested).ToList();

        var offered = types.Where(type => !type.IsDefined(typeof(EditorBrowsableAttribute), inherit: false)).Select(type => type.Name);

        Assert.Superset(new HashSet<string> { "SlipwayException", "FailureReason", "SecretsBundle", "EtcdMember" }, offered.ToHashSet());
        Assert.InRange(offered.Count(), 0, types.Count / 10);
    }

    [Theory]
    [InlineData(typeof(RenamedParameter), "gone: T: Drain(String node, Int32 seconds = 30) -> Void")]
    [InlineData(typeof(OtherDefault), "gone: T: Drain(String node, Int32 seconds = 30) -> Void")]
    [InlineData(typeof(NoInit), "gone: T: Name.init -> String")]
    [InlineData(typeof(NowRequired), "new demand: T: requires Name")]
    public void A_change_that_breaks_a_caller_is_found(Type changed, string expected) =>
        Assert.Equal([expected], Snapshot.Compare(Lines(typeof(Original)), Lines(changed)).Breaks);

    [Fact]
    public void A_member_that_is_no_longer_required_breaks_nothing() =>
        Assert.Empty(Snapshot.Compare(Lines(typeof(NowRequired)), Lines(typeof(Original))).Breaks);

    [Fact]
    public void A_new_member_of_an_interface_breaks_unless_it_has_a_default()
    {
        var (breaks, added) = Snapshot.Compare(Lines(typeof(IEmpty)), Lines(typeof(IGrown)));

        Assert.Equal(["new demand: T: requires Without()"], breaks);
        Assert.Contains("T: WithDefault() -> Int32", added);
    }

    [Fact]
    public void A_new_type_may_require_members() => Assert.Empty(Snapshot.Compare([], Lines(typeof(NowRequired))).Breaks);

    private static bool IsLibrary(string project) => project is "Slipway.Talos" or "Slipway.MachineConfig";

    private static Assembly Load(string project) =>
        Assembly.Load(
            project switch
            {
                "Slipway.Agent" => "xdp-agent",
                "Slipway.Cli" => "slipway",
                "Slipway.Rehearsal" => "slipway-rehearsal",
                _ => project,
            }
        );

    private static HashSet<string> RecordedTypes(string project) =>
        [.. File.ReadLines(Path.Combine(Snapshot.Folder, "Api", $"{project}.txt")).Select(Snapshot.Owner)];

    private static List<string> Lines(Type type) => [.. new PublicApi(type).Facts().Select(fact => $"T: {fact}")];

    private interface IEmpty;

    private interface IGrown
    {
        int Without();

        int WithDefault() => 0;
    }

    private sealed class Original
    {
        public string? Name { get; init; }

        public void Drain(string node, int seconds = 30) => _ = (Name, node, seconds);
    }

    private sealed class RenamedParameter
    {
        public string? Name { get; init; }

        public void Drain(string host, int seconds = 30) => _ = (Name, host, seconds);
    }

    private sealed class OtherDefault
    {
        public string? Name { get; init; }

        public void Drain(string node, int seconds = 60) => _ = (Name, node, seconds);
    }

    private sealed class NoInit
    {
        public string? Name { get; }

        public void Drain(string node, int seconds = 30) => _ = (Name, node, seconds);
    }

    private sealed class NowRequired
    {
        public required string? Name { get; init; }

        public void Drain(string node, int seconds = 30) => _ = (Name, node, seconds);
    }
}
