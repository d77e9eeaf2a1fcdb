using Slipway.Cli.Filter;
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
using Slipway.Tests.Running;

namespace Slipway.Tests.Filter;

/// <summary>What 'status', the status page and 'xdp mode' report for a node whose filter is missing or old.</summary>
public sealed class FilterReportingTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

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
        Configure(mode, new() { Extensions = [new(FilterExtension.Name, "0.6.0")] });
        var source = new SpecSource("cluster.yaml", "cluster.yaml", "xdp: {mode: observe}\n", _ => throw new NotSupportedException());

        var error = await Assert.ThrowsAsync<BadInputException>(() =>
            FilterModeOperation.Create(source, mode)(_world.Context(new ReadOnlyJournal("")), Cancel)
        );

        Assert.Contains("w1", error.Message, StringComparison.Ordinal);
        Assert.Matches("'slipway up'.*xdp.stake", Assert.Single(error.Diagnostics).Hint);
    }

    public void Dispose() => _world.Dispose();

    private void Configure(FilterMode mode, BootObservation boot)
    {
        var worker = _world.Nodes["w1"];
        worker.Spec = worker.Spec with { Profile = "agave" };
        worker.Config = _world.Desired.Configs["w1"];
        worker.Boot = boot;
        var spec = _world.Desired.Spec;
        _world.Desired = _world.Desired with
        {
            Spec = spec with
            {
                Nodes = [spec.Nodes[0], worker.Spec],
                Xdp = new() { Mode = mode },
            },
        };
    }

    private async Task<ClusterStatus> GatherWithoutExtensionAsync(FilterMode mode)
    {
        Configure(mode, new());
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
