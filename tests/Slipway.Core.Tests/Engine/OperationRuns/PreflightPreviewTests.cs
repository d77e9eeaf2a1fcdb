using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.OperationRuns;

public sealed class PreflightPreviewTests : RunTestBase
{
    private static readonly Dictionary<string, Action<FakeCluster>> s_faults = new()
    {
        ["'talos: {version: v1.11.6}'"] = world => world.Nodes["w1"].Talos = new(1, 11, 6),
        ["its clock"] = world => world.Nodes["w1"].ClockAhead = TimeSpan.FromHours(2),
        ["no such host"] = world => world.ChartProblem = new SlipwayException(FailureReason.Helm, "no such host"),
        ["name: multipathd"] = world =>
            world.Desired = world.Desired with { Spec = world.Desired.Spec with { Extensions = ["siderolabs/multipath-tools"] } },
        ["installer archive"] = world =>
            world.Desired = world.Desired with { Spec = world.Desired.Spec with { InstallerArchive = "/no/installer.tar" } },
    };

    public static TheoryData<string> Faults => [.. s_faults.Keys];

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task A_dry_run_and_a_person_get_the_refusal_that_the_preflight_ends_with(string words)
    {
        s_faults[words](Fake);
        var person = new Person();

        var planned = await Fake.Operations().PlanAsync(UpOperation.Create(), Cancel);
        var error = await Assert.ThrowsAsync<SlipwayException>(() => Fake.Operations(person).RunAsync(UpOperation.Create(), Cancel));

        Assert.Equal((PhaseIds.Preflight, error.Message, error.Message), (error.Phase, planned.Refusal?.Message, person.Shown?.Message));
        Assert.Contains(words, $"{error.Message} {error.Hint}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_plan_shows_the_config_only_to_nodes_that_have_the_keys_already(bool isConfigured)
    {
        var node = Fake.Nodes["w1"];
        if (isConfigured)
        {
            await UpAsync();
            node.Config = new($"{node.Config!.Reveal().TrimEnd()}\ndebug: true\n");
        }

        node.ConfigProblem = "was asked";

        Assert.Equal(isConfigured ? "was asked" : null, (await Fake.Operations().PlanAsync(UpOperation.Create(), Cancel)).Refusal?.Found);
    }

    private sealed class Person : IApprover
    {
        public bool IsPerson => true;

        public SlipwayException? Shown { get; private set; }

        public Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
        {
            Shown = proposal.Refusal;
            return Task.CompletedTask;
        }
    }
}
