using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Tests.Running;

namespace Slipway.Tests.Cli.Commands;

/// <summary>The plan, the progress and the result of a run together report each finding once.</summary>
public sealed class RunOutputTests : IDisposable
{
    private const string NewFingerprint = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=";

    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task A_report_adds_only_the_warnings_that_the_plan_lacked()
    {
        var phases = new RunPhases(UpOperation.Phases.All) { IsUp = true, Remaining = (_, _) => new Plan([], ["foreseen", "surprise"]) };

        var text = await RunAsync(
            async (readOnly, token) =>
            {
                var up = await UpOperation.Create()(readOnly, token);
                return up with { Plan = up.Plan with { Warnings = ["foreseen"] }, Phases = phases };
            }
        );

        Assert.Single(text.Split('\n'), line => line == "warning: foreseen");
        Assert.Single(text.Split('\n'), line => line == "warning: surprise");
    }

    [Fact]
    public async Task A_skipped_node_is_only_an_error()
    {
        await _world.UpAsync(Cancel);
        var node = _world.Nodes["w1"];
        node.Config = null;
        node.Fingerprint = NewFingerprint;

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("error: w1.*was wiped, and was skipped", text);
        Assert.DoesNotMatch("(warning|unknown): w1 ", text);
    }

    [Fact]
    public async Task A_fingerprint_that_stops_the_run_is_not_also_a_warning()
    {
        SetFingerprintInSpec("cp2", null);

        var text = await RunAsync(UpOperation.Create());

        Assert.Contains("--trust-fingerprint cp2=", text, StringComparison.Ordinal);
        Assert.DoesNotContain("warning: cp2 ", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_fingerprint_reads_as_a_planned_stop()
    {
        SetFingerprintInSpec("cp2", null);

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("(?s)\nstopped: cp2 .*\nnext: nothing was sent to cp2", text);
        Assert.DoesNotMatch("error: |failed in ", text);
    }

    [Fact]
    public async Task A_new_machine_with_another_fingerprint_than_in_the_spec_stays_an_error()
    {
        SetFingerprintInSpec("cp2", NewFingerprint);

        var text = await RunAsync(UpOperation.Create());

        Assert.Matches("error: cp2.*its fingerprint differs", text);
    }

    private void SetFingerprintInSpec(string name, string? fingerprint)
    {
        var spec = _world.Desired.Spec;
        var nodes = spec.Nodes.Select(node => node.Name == name ? node with { MaintenanceFingerprint = fingerprint } : node);
        _world.Desired = _world.Desired with { Spec = spec with { Nodes = [.. nodes] } };
        _world.Nodes[name].Spec = _world.Nodes[name].Spec with { MaintenanceFingerprint = fingerprint };
    }

    /// <summary>Runs the operation as a command does with --yes, and returns all of its output.</summary>
    private async Task<string> RunAsync(Operation operation)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = text,
            Error = text,
            Variable = _ => null,
            WorkingFolder = "/",
            Time = _world.Time,
        };
        var settings = new GlobalSettings { Yes = true, Progress = ProgressMode.Plain };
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
        using (var output = new CliOutput(environment, settings, new Redactor()))
        {
            var context = new CommandContext(CommandTree.Build().Parse([]), settings, output, environment);
            try
            {
                var report = await session.Operations(context).RunAsync(operation, Cancel);
                ReportView.Write(output.Result, report);
            }
            catch (SlipwayException error)
            {
                FailureReport.Create(error, context, Cancel).Write(output);
            }
        }

        return text.ToString();
    }
}
