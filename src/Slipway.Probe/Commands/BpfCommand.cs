using System.Diagnostics;
using System.Runtime.InteropServices;
using Slipway.Core.Probes.Reports;

namespace Slipway.Probe.Commands;

/// <summary>
/// Sums the run time of all BPF programs on the machine. The kernel collects these statistics only while this command holds a file
/// descriptor open, so collection stops even if the command is killed.
/// </summary>
internal static class BpfCommand
{
    // linux/bpf.h: enum bpf_cmd
    private const int NextProgram = 11;
    private const int OpenProgram = 13;
    private const int ProgramInfo = 15;
    private const int EnableStatistics = 32;

    private const int AttributeBytes = 16;

    // struct bpf_prog_info
    private const int InfoBytes = 208;
    private const int InfoType = 0;
    private const int InfoTime = 192;
    private const int InfoRuns = 200;

    public static ProbeReport Run(ProbeArguments args)
    {
        var seconds = args.Number("--seconds", 5, 1, 60);
        args.End(seconds, hasTarget: false);
        var statistics = Libc.Bpf(EnableStatistics, new byte[AttributeBytes]);
        if (statistics < 0)
        {
            throw new UnauthorizedAccessException(
                $"the kernel does not measure BPF programs for us: {Marshal.GetLastPInvokeErrorMessage()}"
            );
        }

        var before = Read().ToDictionary(program => program.Id);
        var began = Stopwatch.GetTimestamp();
        Thread.Sleep(TimeSpan.FromSeconds(seconds));
        var after = Read();
        var elapsed = Stopwatch.GetElapsedTime(began);
        var times =
            from program in after
            let start = before.GetValueOrDefault(program.Id)
            group (Runs: program.Runs - start.Runs, Time: program.Time - start.Time) by program.Hook into same
            orderby same.Key descending
            select new BpfTime(same.Key, same.Sum(program => program.Runs), same.Sum(program => program.Time));
        return new ProbeReport
        {
            Command = args.Command,
            Bpf = new BpfReport(Math.Round(elapsed.TotalSeconds, 3), Libc.OnlineCpus(), [.. times]),
        };
    }

    private static List<(uint Id, string Hook, long Time, long Runs)> Read()
    {
        var programs = new List<(uint, string, long, long)>();
        var attributes = new uint[AttributeBytes / sizeof(uint)];
        for (var id = 0u; ; )
        {
            // The first field passes in the previous ID, and the second returns the next ID.
            attributes[0] = id;
            attributes[1] = 0;
            if (Libc.Bpf(NextProgram, MemoryMarshal.AsBytes(attributes.AsSpan())) != 0)
            {
                return programs;
            }

            id = attributes[1];
            if (ReadInfo(id) is { } info)
            {
                var hook = BitConverter.ToUInt32(info, InfoType) switch
                {
                    3 or 4 => "tc",
                    6 => "xdp",
                    _ => "other",
                };
                programs.Add((id, hook, BitConverter.ToInt64(info, InfoTime), BitConverter.ToInt64(info, InfoRuns)));
            }
        }
    }

    /// <summary>Reads a program's bpf_prog_info; null if the program has been unloaded.</summary>
    private static unsafe byte[]? ReadInfo(uint id)
    {
        var attributes = new uint[AttributeBytes / sizeof(uint)];
        attributes[0] = id;
        var program = Libc.Bpf(OpenProgram, MemoryMarshal.AsBytes(attributes.AsSpan()));
        if (program < 0)
        {
            return null;
        }

        using var closing = new Microsoft.Win32.SafeHandles.SafeFileHandle(program, ownsHandle: true);
        var info = new byte[InfoBytes];
        fixed (byte* start = info)
        {
            attributes[0] = (uint)program;
            attributes[1] = InfoBytes;
            MemoryMarshal.Write(MemoryMarshal.AsBytes(attributes.AsSpan(2)), (ulong)start);
            return Libc.Bpf(ProgramInfo, MemoryMarshal.AsBytes(attributes.AsSpan())) == 0 ? info : null;
        }
    }
}
