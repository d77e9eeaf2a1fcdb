using System.Text.Json;
using Slipway.Core.Planning;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

public sealed class StalledRunTests
{
    /// <summary>The run renews its lease every few seconds, so the clock always has a timer to jump to.</summary>
    [Fact]
    public async Task A_rehearsal_that_gets_no_CPU_for_a_while_does_not_run_into_its_timeouts()
    {
        using var output = new StallingWriter($"\"event\":\"phase-started\",\"phase\":\"{PhaseIds.Policies}\"");
        var command = "rehearse --control-planes 1 --workers 0 -o json --progress json --secrets".Split(' ');

        var run = await SlipwayProcess.InMemoryAsync(TimeProvider.System, output, Path.GetTempPath(), [.. command, SharedSecrets.File]);

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        var times = run
            .Out.Split('\n')
            .SkipWhile(line => !line.Contains(output.Mark, StringComparison.Ordinal))
            .Take(2)
            .Select(line => JsonElement.Parse(line).GetProperty("time").GetDateTimeOffset())
            .ToList();
        Assert.True(output.HasStalled);
        Assert.InRange(times[1] - times[0], TimeSpan.Zero, TimeSpan.FromMinutes(5));
    }

    private sealed class StallingWriter(string mark) : StringWriter
    {
        public string Mark => mark;

        public bool HasStalled { get; private set; }

        public override void Write(string? value)
        {
            base.Write(value);
            if (value?.Contains(mark, StringComparison.Ordinal) == true)
            {
                HasStalled = true;
                Thread.Sleep(TimeSpan.FromSeconds(5));
            }
        }
    }
}
