using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Filter;

/// <summary>A node was sent another limit. Its agent reports the same mode before and after.</summary>
public sealed class FilterDeliveryTests : IDisposable
{
    private const string Former = """{"loadedAt": "1970-01-01T00:00:00Z"}""";
    private const string Loaded = """{"loadedAt": "1970-01-02T00:00:00Z"}""";

    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    [Fact]
    public async Task The_wait_ends_when_the_agent_has_loaded_its_file_again()
    {
        Assert.Equal(3, await DeliverAsync(Former, Former, Loaded));
        Assert.Empty(_world.Work.Log);
    }

    [Fact]
    public async Task Each_agent_that_started_without_its_file_is_restarted_once()
    {
        const string First = """{"loadedAt": "1970-01-01T00:00:00Z", "missing": true}""";
        const string Second = """{"loadedAt": "1970-01-01T01:00:00Z", "findings": ["xdp.json:1:1: the file is empty"]}""";

        await DeliverAsync(First, First, Second, Second, Loaded);

        Assert.Equal(2, _world.Work.Log.Count(line => line == "w1: Restart ext-slipway-xdp"));
    }

    [Theory]
    [InlineData(Former, "slipway service w1 --restart ext-slipway-xdp")]
    [InlineData("""{"loadedAt": "1970-01-02T00:00:00Z", "findings": ["unknown key"]}""", "slipway extension installer")]
    public async Task Settings_that_do_not_arrive_are_a_failure_with_a_next_step(string report, string step) =>
        Assert.Contains(step, (await Assert.ThrowsAsync<SlipwayException>(() => DeliverAsync(report))).Hint, StringComparison.Ordinal);

    [Fact]
    public async Task An_emergency_switch_writes_the_spec_although_its_wait_is_interrupted()
    {
        const string Text = "xdp: {mode: enforce}\n";
        using var folder = new CommandFolder(Text);
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var node = _world.Nodes["w1"];
        node.Config = new($"{_world.Desired.Configs["w1"].Reveal().TrimEnd()}\n---\n{Config(100).Reveal()}");
        node.Boot = new() { Extensions = [new(FilterExtension.Name, FilterExtension.Version)] };
        var source = new SpecSource("cluster.yaml", folder.At("cluster.yaml"), Text, _ => throw new NotSupportedException());
        var change = await ObserveSwitch.PrepareAsync(_world.Operations(), source, interrupt.Token);
        node.WhileFilesAreRead = interrupt.Cancel;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => change.RunAsync(interrupt.Token));

        Assert.Equal("xdp: {mode: observe}\n", folder.Read("cluster.yaml"));
    }

    public void Dispose() => _world.Dispose();

    /// <param name="reports">The agent's reports of its configuration, in order. The last one stays.</param>
    /// <returns>The number of reports that were read.</returns>
    private async Task<int> DeliverAsync(params string[] reports)
    {
        var (node, reads) = (_world.Nodes["w1"], 0);
        node.WhileFilesAreRead = () =>
        {
            var report = reports[Math.Min(reads++, reports.Length - 1)];
            node.Files[FilterExtension.StatusFile] =
                $$"""{"schema": 1, "writtenAt": "{{_world.Time.GetUtcNow():O}}", "mode": "Enforce", "config": {{report}} }""";
        };
        var before = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Configured,
            Config = Config(100),
            Boot = new() { Extensions = [new(FilterExtension.Name, FilterExtension.Version)] },
            FilterAgent = new(DateTimeOffset.UnixEpoch, HasFile: true, FilterMode.Enforce),
        };
        using var journal = FileJournal.Start(_world.Folder, _world.Time);
        await FilterDelivery.For(_world.Context(journal)).AwaitAsync(node.Spec, before, Config(200), TestContext.Current.CancellationToken);
        return reads;
    }

    private static Sensitive Config(int rate) =>
        new(
            $$"""
            apiVersion: v1alpha1
            kind: ExtensionServiceConfig
            name: slipway-xdp
            configFiles:
              - mountPath: /usr/local/etc/slipway/xdp.json
                content: '{"mode": "enforce", "limits": {"unknown": {"total": {"packetsPerSecond": {{rate}} } } } }'
            """
        );
}
