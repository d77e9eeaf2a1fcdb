using System.Globalization;

namespace Slipway.Testing;

/// <summary>This class measures the CPU time of the calling thread, which other work on the machine does not add to.</summary>
internal static class CpuTime
{
    public static TimeSpan Of(Action work)
    {
        var started = Read();
        work();
        return Read() - started;
    }

    /// <summary>This assertion is for an input so large that a quadratic algorithm would take minutes.</summary>
    public static T AssertShort<T>(Func<T> work)
    {
        T result = default!;
        Assert.InRange(Of(() => result = work()).TotalSeconds, 0, 15);
        return result;
    }

    /// <summary>It reads the field utime of proc_pid_stat(5), in hundredths of a second.</summary>
    private static TimeSpan Read()
    {
        var afterName = File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ');
        return TimeSpan.FromMilliseconds(10 * long.Parse(afterName[11], CultureInfo.InvariantCulture));
    }
}
