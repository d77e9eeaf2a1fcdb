using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Serving;
using Slipway.Core.Spec;

namespace Slipway.Integration.Tests.Cli.Serving;

/// <summary>The program is /bin/sh and the node's name its script, because a file that was just written may be busy for exec.</summary>
public sealed class FenceCommandTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Script => Path.Combine(_folder.Path, "a b;c");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("echo warning >&2; cat; [ \"$*\" = 192.0.2.1 ]", null)]
    [InlineData("echo first >&2; echo no session >&2; echo off; exit 3", "the fence command exited with code 3: no session")]
    [InlineData("kill -9 $$", "the fence command exited with code 137")]
    public async Task Only_exit_code_zero_counts(string script, string? problem) => Assert.Equal(problem, await RunAsync(script, Cancel));

    [Fact]
    public async Task Little_of_a_long_output_is_quoted() =>
        Assert.Matches("^the fence command exited with code 1: 0{300}$", await RunAsync("printf %0200000d 0; exit 1", Cancel));

    [Fact]
    public async Task A_program_that_is_gone_has_failed()
    {
        var problem = await new FenceCommand(Script, TimeSpan.FromMinutes(1), _time).CutPowerAsync(Node(), Cancel);

        Assert.StartsWith("the fence command could not start", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_deadline_and_the_end_of_the_term_kill_its_children_too(bool termEnds)
    {
        using var term = new CancellationTokenSource();
        var fencing = RunAsync("mkfifo \"$0.pipe\"; (sleep 120; echo survived) > \"$0.pipe\" & wait", term.Token);
        while (!File.Exists($"{Script}.pipe") && !fencing.IsCompleted)
        {
            await Task.Delay(10, Cancel);
        }

        // The pipe opens when the child runs, and ends with it.
        using var child = File.OpenText($"{Script}.pipe");
        if (termEnds)
        {
            await term.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => fencing);
        }
        else
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.StartsWith("the fence command timed out", await fencing, StringComparison.Ordinal);
        }

        Assert.Empty(await child.ReadToEndAsync(Cancel));
    }

    private Task<string?> RunAsync(string script, CancellationToken cancellationToken)
    {
        File.WriteAllText(Script, script);
        return new FenceCommand("/bin/sh", TimeSpan.FromMinutes(1), _time).CutPowerAsync(Node(), cancellationToken);
    }

    private NodeSpec Node() =>
        new()
        {
            Name = Script,
            Address = "192.0.2.1",
            Role = NodeRole.Worker,
            Install = new(),
        };
}
