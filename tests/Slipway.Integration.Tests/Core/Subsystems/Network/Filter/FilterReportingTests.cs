using Slipway.Cli.Filter;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Filter;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Fakes;
using Spectre.Console;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Filter;

/// <summary>What 'status', the status page and 'xdp mode' report for a node whose filter is missing or old.</summary>
public sealed class FilterReportingTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_missing_filter_keeps_its_released_value_in_the_status()
    {
        var entry = Assert.Single((await GatherWithoutExtensionAsync(FilterMode.Guard)).Protection);

        Assert.Equal(("unknown", FilterState.Missing), (entry.Filter, entry.FilterProtection!.State));
    }

    [Fact]
    public async Task The_status_has_no_entry_for_a_node_without_a_filter_and_a_host_policy() =>
        Assert.Empty((await GatherWithoutExtensionAsync(FilterMode.Off)).Protection);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_status_page_keeps_a_missing_filter_that_only_the_check_has_seen(bool areFiltersRead)
    {
        var view = new ClusterView(await GatherWithoutExtensionAsync(FilterMode.Guard), default, []);
        NodeFilterReport[]? filters = areFiltersRead ? [new() { Node = "w1", Address = "10.0.0.101" }] : null;

        var findings = view.Judge(new RepairState(), filters).Findings;

        Assert.Contains(findings, finding => finding.Title == "the XDP filter is missing on w1");
    }

    [Theory]
    [InlineData(FilterMode.Guard)]
    [InlineData(FilterMode.Enforce)]
    public async Task A_mode_that_an_old_agent_would_ignore_is_refused(FilterMode mode)
    {
        Configure(mode, WithFilter("0.6.0"));

        var error = await Assert.ThrowsAsync<BadInputException>(() => ProposeAsync(mode));

        Assert.Contains("w1", error.Message, StringComparison.Ordinal);
        Assert.Matches("'slipway up'.*xdp.stake", Assert.Single(error.Diagnostics).Hint);
    }

    [Fact]
    public async Task An_old_agent_does_not_keep_the_guard_from_a_node_with_a_current_agent()
    {
        Configure(FilterMode.Guard, WithFilter("0.6.0"), WithFilter(FilterExtension.Version));

        var proposal = await ProposeAsync(FilterMode.Guard);

        Assert.Null(proposal.Refusal);
    }

    [Fact]
    public async Task An_old_agent_refuses_the_guard_if_no_other_node_has_a_filter()
    {
        Configure(FilterMode.Guard, WithFilter("0.6.0"), new BootObservation());

        await Assert.ThrowsAsync<BadInputException>(() => ProposeAsync(FilterMode.Guard));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_status_names_the_filters_step_only_if_nothing_else_must_be_fixed_first(bool matchesSpec)
    {
        var gathered = await GatherWithoutExtensionAsync(FilterMode.Off);
        var status = matchesSpec ? gathered with { Pending = new Plan([], []) } : gathered;
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(text) });
        console.Profile.Width = 1000;

        StatusView.Write(console, status);

        Assert.Contains("missing: the node booted an image without", $"{text}", StringComparison.Ordinal);
        Assert.Equal(matchesSpec, $"{text}".Contains("set xdp.mode: guard", StringComparison.Ordinal));
    }

    public void Dispose() => _world.Dispose();

    private static BootObservation WithFilter(string version) => new() { Extensions = [new(FilterExtension.Name, version)] };

    private Task<Proposal> ProposeAsync(FilterMode mode)
    {
        var source = new SpecSource("cluster.yaml", "cluster.yaml", "xdp: {mode: observe}\n", _ => throw new NotSupportedException());
        return FilterModeOperation.Create(source, mode)(_world.Context(new ReadOnlyJournal("")), Cancel);
    }

    /// <summary>Gives the spec one validator node for each booted image.</summary>
    private void Configure(FilterMode mode, params BootObservation[] boots)
    {
        var workers = new List<NodeSpec>();
        foreach (var (index, boot) in boots.Index())
        {
            var worker = _world.Nodes[$"w{index + 1}"];
            worker.Spec = worker.Spec with { Profile = "agave" };
            worker.Config = _world.Desired.Configs[worker.Spec.Name];
            worker.Boot = boot;
            workers.Add(worker.Spec);
        }

        var spec = _world.Desired.Spec;
        _world.Desired = _world.Desired with
        {
            Spec = spec with
            {
                Nodes = [spec.Nodes[0], .. workers],
                Xdp = new() { Mode = mode },
            },
        };
    }

    private async Task<ClusterStatus> GatherWithoutExtensionAsync(FilterMode mode)
    {
        Configure(mode, new BootObservation());
        var run = _world.Context(new ReadOnlyJournal(""));
        run.Facts.Nodes["w1"] = await _world.Nodes["w1"].ObserveAsync(ObservationDepth.Full, Cancel);
        var status = new ClusterStatus
        {
            Cluster = "sample",
            Nodes = [],
            Etcd = ["cp1"],
            ApiReady = true,
            Release = null,
            PoliciesPresent = 0,
            PoliciesWanted = 0,
            AuditsPolicies = false,
            Gaps = new ClusterGaps(),
            Bootstrapped = true,
            Pending = new Plan([PlannedAction.Update("w1", "upgrade", ActionCost.Upgrade) with { Phase = PhaseIds.Upgrade }], []),
        };
        return await status.WithProtectionAsync(run, Cancel);
    }
}
