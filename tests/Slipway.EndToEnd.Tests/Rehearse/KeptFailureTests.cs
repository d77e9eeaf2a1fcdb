using System.Runtime.InteropServices;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

public sealed class KeptFailureTests
{
    [Fact]
    [Trait("Needs", "procps")]
    public async Task Kept_machines_stay_when_their_run_fails_and_the_exit_code_still_tells_it()
    {
        using var rehearsal = SlipwayProcess.Launch(
            new SlipwayProcess.Start(),
            [
                .. (string[])["rehearse", "--keep", "--control-planes", "1", "--workers", "1", "--progress", "none"],
                .. (string[])["--secrets", SharedSecrets.File, "--fault", "misconfig:policies-late@w1"],
            ]
        );
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(SlipwayProcess.Patience);
        try
        {
            var lines = new List<string>();
            while (!lines.Exists(line => line.Contains("Ctrl-C", StringComparison.Ordinal)))
            {
                lines.Add(
                    await rehearsal.StandardError.ReadLineAsync(patience.Token) ?? throw new EndOfStreamException(string.Join('\n', lines))
                );
            }

            Assert.Contains(lines, line => line.Contains("error: w1, phase verify", StringComparison.Ordinal));
            rehearsal.Signal(PosixSignal.SIGINT);
            await rehearsal.WaitForExitAsync(patience.Token);
            Assert.Equal(6, rehearsal.ExitCode);
        }
        finally
        {
            rehearsal.Kill(entireProcessTree: true);
        }
    }
}
