using Slipway.Cli;
using Slipway.Integration.Tests.Talosctl;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Clusters;

/// <summary>These tests run 'up' on blank rehearsed machines, in a folder without secrets.</summary>
[Trait("Needs", "helm")]
public sealed class UpCommandTests : IAsyncLifetime
{
    private readonly ScratchFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly RehearsalNotes _notes = new();
    private Task _rehearsal = Task.CompletedTask;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Secrets => _folder["lab/secrets.yaml"];

    [Fact]
    public async Task A_dry_run_prints_the_plan_and_writes_nothing_even_with_yes()
    {
        await File.WriteAllTextAsync(_folder["lab/identity.json"], "[]", Cancel);
        var before = ReadFiles();
        await using var output = new StringWriter();

        var code = await RunAsync("up -f lab/cluster.yaml --dry-run --yes -o json", output, Cancel);

        Assert.True(code == ExitCodes.Ok, output.ToString());
        Assert.Contains("\"target\": \"cp1\"", output.ToString(), StringComparison.Ordinal);
        Assert.Equal(before, ReadFiles());

        Dictionary<string, string> ReadFiles() =>
            Directory.GetFiles(_folder["lab"]).ToDictionary(file => file, file => File.ReadAllText(file));
    }

    [Fact]
    public async Task Only_the_run_that_makes_the_secrets_says_to_back_them_up_even_if_it_is_interrupted()
    {
        await using StringWriter making = new(),
            unapproved = new();
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Cancel);

        await RunAsync("up -f lab/cluster.yaml", unapproved, Cancel);
        var run = RunAsync("up -f lab/cluster.yaml --yes", making, interrupt.Token);
        await HandMadeCluster.UntilAsync(() => Task.FromResult(run.IsCompleted || File.Exists(Secrets)));
        await interrupt.CancelAsync();
        await run;
        await RunAsync("up -f lab/cluster.yaml", unapproved, Cancel);

        Assert.Contains($"back up {Secrets}", making.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("back up", unapproved.ToString(), StringComparison.Ordinal);
    }

    public async ValueTask InitializeAsync()
    {
        _rehearsal = RunAsync("rehearse --blank --dir lab --control-planes 1 --workers 1", _notes, _stop.Token);
        Assert.True(await Task.WhenAny(_notes.Standing, _rehearsal) != _rehearsal, _notes.ToString());
        File.Delete(Secrets);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _rehearsal;
        await _notes.DisposeAsync();
        _stop.Dispose();
        _folder.Dispose();
    }

    private Task<int> RunAsync(string line, TextWriter output, CancellationToken cancellationToken)
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = output,
            Error = output,
            Variable = TestChannels.WithPatience(Environment.GetEnvironmentVariable),
            WorkingFolder = _folder.Path,
            Time = TimeProvider.System,
        };
        return new CliApplication(environment, new RehearseCommand()).RunAsync(line.Split(' '), cancellationToken);
    }
}
