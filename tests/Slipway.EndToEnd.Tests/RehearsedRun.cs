using System.Text.Json;
using Slipway.Core.Running;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests;

/// <summary>One <c>slipway rehearse</c>, read by what programs read: its events and its last document.</summary>
internal sealed class RehearsedRun
{
    private RehearsedRun(SlipwayProcess process)
    {
        Process = process;
        var lines = process.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line)).ToList();
        Events = [.. lines.Where(line => line.GetProperty("kind").GetString() == "Event")];
        Result = lines.Count > 0 ? lines[^1] : default;
    }

    public SlipwayProcess Process { get; }

    public IReadOnlyList<JsonElement> Events { get; }

    /// <summary>Of kind Rehearsal, or Failure.</summary>
    public JsonElement Result { get; }

    public int ExitCode => Process.ExitCode;

    /// <summary>The smallest cluster: what a fault does to one node it does to any.</summary>
    public static Task<RehearsedRun> SmallAsync(params string[] args) => RunAsync(["--control-planes", "1", "--workers", "1", .. args]);

    public static Task<RehearsedRun> RunAsync(params string[] args) => WithNewSecretsAsync(["--secrets", SharedSecrets.File, .. args]);

    /// <summary>The run makes its cluster's secrets, as it does for whoever names none.</summary>
    public static async Task<RehearsedRun> WithNewSecretsAsync(params string[] args) =>
        new(await SlipwayProcess.InMemoryAsync(Path.GetTempPath(), ["rehearse", "-o", "json", "--progress", "json", .. args]));

    /// <summary>The run ended well, every node is ready, and a second run would do nothing.</summary>
    public void AssertConverged()
    {
        Assert.True(ExitCode == 0, Process.Error);
        Assert.Equal("Rehearsal", Text("kind"));
        Assert.True(Result.GetProperty("converged").GetBoolean());
        Assert.Equal(0, Result.GetProperty("actionsLeft").GetInt32());
    }

    /// <summary>The run ended with this code, and its failure names where, and what was expected and found.</summary>
    public void AssertFailed(int exitCode, string? node, string phase, string expected, string found)
    {
        AssertFailed(exitCode, node);
        Assert.Equal(phase, Text("phase"));
        Assert.Contains(expected, Text("expected"), StringComparison.Ordinal);
        Assert.Contains(found, Text("found"), StringComparison.Ordinal);
    }

    /// <summary>The same, wherever in the run it came to light: the message names phase, expected and found.</summary>
    public void AssertFailed(int exitCode, string? node)
    {
        Assert.True(ExitCode == exitCode, $"ended with {ExitCode}, not {exitCode}\n{Process.Error}");
        Assert.Equal("Failure", Text("kind"));
        Assert.Equal(exitCode, Result.GetProperty("exitCode").GetInt32());
        Assert.True(node == Text("node"), $"names node '{Text("node")}', not '{node}'\n{Process.Error}");
        Assert.Contains(Text("phase"), Runner.PhaseIds);
        Assert.False(string.IsNullOrWhiteSpace(Text("expected")));
        Assert.False(string.IsNullOrWhiteSpace(Text("found")));
        Assert.False(string.IsNullOrWhiteSpace(Text("message")));
        Assert.False(string.IsNullOrWhiteSpace(Text("hint")));
        Assert.DoesNotContain("   at ", Process.Error, StringComparison.Ordinal);
    }

    private string? Text(string name) => Result.TryGetProperty(name, out var value) ? value.GetString() : null;
}
