using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;
using Slipway.Core.Operating;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>Nothing is changed that no printed plan showed, with <c>--yes</c> as without.</summary>
public sealed class PlanIsKeptTests : IDisposable
{
    private readonly FakeCluster _world = new();

    private readonly StringWriter _error = new();

    public void Dispose()
    {
        _error.Dispose();
        _world.Dispose();
    }

    [Fact]
    public async Task A_node_that_was_silent_while_the_plan_was_made_is_changed_only_after_a_plan_that_shows_it()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await _world.UpAsync(cancellationToken);
        var node = _world.Nodes["w2"];
        var config = _world.Desired.Configs["w2"].Reveal() + "---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n";
        // Changed before the run stops, so that there is something to undo.
        var other = _world.Desired.Configs["cp1"].Reveal() + "---\napiVersion: v1alpha1\nkind: KmsgLogConfig\nname: a\nurl: tcp://a:1\n";
        _world.Desired = _world.Desired with
        {
            Configs = new Dictionary<string, Sensitive>(_world.Desired.Configs) { ["w2"] = new(config), ["cp1"] = new(other) },
        };
        await node.RebootAsync(cancellationToken);
        var (sent, printed) = (node.Applies, "");
        _world.OnApply = _ => printed = _error.ToString();

        await UpAsync(cancellationToken);

        Assert.Equal(sent + 1, node.Applies);
        var (first, last) = (
            printed.IndexOf("unknown: w2", StringComparison.Ordinal),
            printed.IndexOf("TimeSyncConfig", StringComparison.Ordinal)
        );
        Assert.True(first >= 0 && last > first, printed);
        Assert.Contains("The new plan", printed, StringComparison.Ordinal);
        Assert.DoesNotContain("to undo this run", printed, StringComparison.Ordinal);
    }

    private async Task UpAsync(CancellationToken cancellationToken)
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = _error,
            CanAsk = false,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = _world.Time,
        };
        var settings = new GlobalSettings { Yes = true, Progress = ProgressMode.None };
        using var output = new CliOutput(environment, settings, new Redactor());
        await using var session = new ClusterSession
        {
            Desired = _world.Desired,
            Folder = _world.Folder,
            Fleet = _world,
            Clusters = _world,
            Helm = _world,
            Time = _world.Time,
            Options = _world.Options,
            Warnings = [],
            Secrets = [],
        };
        await session
            .Operations(new CommandContext(CommandTree.Build().Parse([]), settings, output, environment))
            .RunAsync(UpOperation.Create(), cancellationToken);
    }
}
