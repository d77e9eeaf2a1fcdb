using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Slipway.Benchmarks.Talosctl;

/// <summary>What one run of a program cost, from its start to its end.</summary>
internal sealed partial record RunCost(double WallMilliseconds, double CpuMilliseconds, double PeakMegabytes)
{
    private const int Children = -1;

    /// <summary>
    /// Through GNU time, whose millisecond counts for every program alike: the kernel would report this large process's memory as the
    /// peak of a direct child.
    /// </summary>
    /// <exception cref="InvalidOperationException">The program failed.</exception>
    public static (RunCost Cost, string Output) Measure(string folder, string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo("/usr/bin/time", ["--format=%M", program, .. arguments])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Neither program gets a tuned runtime, or the settings of whoever measures.
        start.Environment.Clear();
        (start.Environment["HOME"], start.Environment["PATH"]) = (folder, "/usr/bin:/bin");
        var (cpu, started) = (ChildrenCpu(), Stopwatch.GetTimestamp());
        var run = Process.RunAndCaptureText(start);
        var wall = Stopwatch.GetElapsedTime(started);
        if (run.ExitStatus.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed: {run.StandardError}");
        }

        var kilobytes = double.Parse(run.StandardError.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture);
        return (new RunCost(wall.TotalMilliseconds, ChildrenCpu() - cpu, kilobytes / 1024), run.StandardOutput);
    }

    /// <summary>The medians of the times, and the highest peak.</summary>
    public static RunCost Typical(IReadOnlyList<RunCost> runs) =>
        new(
            runs.Select(run => run.WallMilliseconds).Order().ElementAt(runs.Count / 2),
            runs.Select(run => run.CpuMilliseconds).Order().ElementAt(runs.Count / 2),
            runs.Max(run => run.PeakMegabytes)
        );

    /// <summary>struct rusage has 18 longs, and begins with user and system time, each in seconds and microseconds.</summary>
    private static double ChildrenCpu()
    {
        var usage = new long[18];
        return GetUsage(Children, usage) == 0
            ? ((usage[0] + usage[2]) * 1000.0) + ((usage[1] + usage[3]) / 1000.0)
            : throw new InvalidOperationException("getrusage failed");
    }

    [LibraryImport("libc", EntryPoint = "getrusage")]
    private static partial int GetUsage(int who, [Out] long[] usage);
}
