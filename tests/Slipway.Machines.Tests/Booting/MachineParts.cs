using System.Diagnostics;

namespace Slipway.Machines.Tests.Booting;

/// <summary>Kernels, QEMU, agent and filter, which tests/machine.sh fetches and builds when they are missing or old.</summary>
internal static class MachineParts
{
    private static readonly Lazy<Task> s_prepared = new(PrepareOnceAsync);

    /// <summary>The checkout's folder.</summary>
    public static string Root { get; } = FindRoot();

    public static string Script { get; } = Path.Combine(Root, "tests/machine.sh");

    public static Task PrepareAsync(CancellationToken cancellationToken) => s_prepared.Value.WaitAsync(cancellationToken);

    private static async Task PrepareOnceAsync()
    {
        var run = await Process.RunAndCaptureTextAsync("bash", [Script, "--prepare"]);
        if (run.ExitStatus.ExitCode != 0)
        {
            throw new InvalidOperationException($"the parts of the virtual machines could not be made ready: {run.StandardError}");
        }
    }

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Bootstrap.sln")))
        {
            folder = folder.Parent ?? throw new InvalidOperationException("Bootstrap.sln is in no folder above the tests");
        }

        return folder.FullName;
    }

    /// <summary>Adds to what ./test prints at its end.</summary>
    public static Task ReportAsync(string name, IEnumerable<string> lines) =>
        File.WriteAllLinesAsync($"{Directory.CreateDirectory(Path.Combine(Root, "artifacts/machines")).FullName}/{name}.txt", lines);
}
