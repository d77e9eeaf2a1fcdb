using System.Diagnostics;

namespace Slipway.Cluster.Tests.Real;

/// <summary>A program that runs until it is disposed of, with its output in a file.</summary>
internal sealed class Daemon(string log, params string[] command) : IDisposable
{
    private readonly Process _process = Start(log, command);

    public int Id => _process.Id;

    /// <summary>The path of a program that ./test has fetched.</summary>
    public static string Tool(string name) =>
        Path.Combine(
            Environment.GetEnvironmentVariable("SLIPWAY_CLUSTER_TOOLS")
                ?? throw new InvalidOperationException("the real cluster needs its programs and its own network: run './test cluster'"),
            name
        );

    /// <exception cref="InvalidOperationException">It has ended; the message has its last lines.</exception>
    public void ThrowIfEnded()
    {
        if (_process.HasExited)
        {
            throw new InvalidOperationException(
                $"{Path.GetFileName(log)}: exit code {_process.ExitCode}\n{string.Join('\n', File.ReadLines(log).TakeLast(15))}"
            );
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private static Process Start(string log, string[] command)
    {
        // A test may read the log before the shell has opened it.
        File.AppendAllText(log, "");
        return Process.Start(
            new ProcessStartInfo("sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", log, .. command])
            {
                WorkingDirectory = Path.GetDirectoryName(log),
            }
        )!;
    }
}
