using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Slipway.Core.Probes.Reports;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Probe;

/// <summary>Runs slipway-probe as nodes run it, in a network of a test's.</summary>
internal static class Probes
{
    public static string File { get; } = Path.Combine(AppContext.BaseDirectory, "slipway-probe");

    public static ProbeReport Run(NetworkNamespace home, params IEnumerable<string> words) => Parse(home.Try(File, words).Output);

    public static AnswerReport Ask(NetworkNamespace home, params IEnumerable<string> words) => Run(home, words).Answer!;

    private static ProbeReport Parse(string output) => JsonSerializer.Deserialize(output, ProbeJson.Default.ProbeReport)!;

    /// <summary>Serves the key 7 until it is stopped.</summary>
    public sealed class Server(NetworkNamespace home) : IDisposable
    {
        private readonly Process _process = Process.Start(
            new ProcessStartInfo("nsenter", [$"--net={home.Path}", "--", File, "serve", "--key", "7", "--seconds", "600"])
            {
                RedirectStandardOutput = true,
            }
        )!;

        public ServeReport Stop()
        {
            _process.Signal(PosixSignal.SIGTERM);
            var served = Parse(_process.StandardOutput.ReadToEnd()).Served!;
            Assert.True(served.Seconds < 600, "the server ignored SIGTERM");
            return served;
        }

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
        }
    }
}
