namespace Slipway.Xdp.Interop;

internal static unsafe partial class Bpf
{
    /// <summary>The program with this id, or null when it is gone.</summary>
    public static FileDescriptor? OpenProgram(uint id) => OpenById(BpfCommand.ProgramFdById, id, "program");

    /// <summary>Whether the kernel refuses an XDP program that only calls <c>function(context, 0)</c>.</summary>
    /// <param name="function">The helper's number in <c>enum bpf_func_id</c>.</param>
    public static bool RefusesXdpCall(uint function)
    {
        const uint XdpType = 6; // BPF_PROG_TYPE_XDP
        // r2 = 0; call function; r0 = 0; exit
        var instructions = stackalloc ulong[] { 0x02b7, 0x85 | (ulong)function << 32, 0xb7, 0x95 };
        fixed (byte* license = "GPL\0"u8)
        {
            var attributes = new BpfAttributes.ProgramLoad
            {
                Type = XdpType,
                InstructionCount = 4,
                Instructions = (ulong)instructions,
                License = (ulong)license,
            };
            var errno = TryCall(BpfCommand.ProgramLoad, &attributes, sizeof(BpfAttributes.ProgramLoad), out var fd);
            using var program = errno == 0 ? new FileDescriptor(fd) : null;
            return errno == Errno.Invalid;
        }
    }

    public static ProgramFacts ProgramFactsOf(FileDescriptor program)
    {
        BpfAttributes.ProgramInfo info = default;
        ReadInfo(program, &info, sizeof(BpfAttributes.ProgramInfo), "a program");
        return new ProgramFacts(
            info.Id,
            NameOf(info.Name),
            Convert.ToHexStringLower(new ReadOnlySpan<byte>(info.Tag, 8)),
            info.Type,
            info.VerifiedInstructions
        );
    }

    /// <summary>
    /// Lists the names of a program's maps, truncated to 15 characters. Maps that are deleted during the call are omitted.
    /// </summary>
    public static IReadOnlyList<string> MapNamesOf(FileDescriptor program)
    {
        var names = new List<string>();
        foreach (var id in MapIdsOf(program))
        {
            using var map = OpenById(BpfCommand.MapFdById, id, "map");
            if (map is not null)
            {
                names.Add(MapFactsOf(map).Name);
            }
        }

        return names;
    }

    /// <summary>The maps that a program uses, at most 64 of them.</summary>
    public static IReadOnlyList<uint> MapIdsOf(FileDescriptor program)
    {
        const int most = 64;
        var ids = stackalloc uint[most];
        var info = new BpfAttributes.ProgramInfo { MapCount = most, MapIds = (ulong)ids };
        ReadInfo(program, &info, sizeof(BpfAttributes.ProgramInfo), "a program");
        return new ReadOnlySpan<uint>(ids, (int)Math.Min(info.MapCount, most)).ToArray();
    }

    /// <summary>
    /// Runs BPF_PROG_TEST_RUN. <paramref name="duration"/> is the kernel's mean time per run in whole nanoseconds, the only reliable timing
    /// for such runs.
    /// </summary>
    public static int TryTestRun(
        FileDescriptor program,
        ReadOnlySpan<byte> input,
        uint repeat,
        out uint returned,
        out uint duration,
        ReadOnlySpan<byte> context = default
    )
    {
        fixed (byte* bytes = input)
        fixed (byte* contextBytes = context)
        {
            var attributes = new BpfAttributes.TestRun
            {
                ProgramFd = (uint)program.Fd,
                DataSizeIn = (uint)input.Length,
                DataIn = (ulong)bytes,
                Repeat = repeat,
                ContextSizeIn = (uint)context.Length,
                ContextIn = (ulong)contextBytes,
            };
            var errno = TryCall(BpfCommand.ProgramTestRun, &attributes, sizeof(BpfAttributes.TestRun), out _);
            returned = attributes.Returned;
            duration = attributes.Duration;
            return errno;
        }
    }

    /// <summary>
    /// Lists the programs of the tcx ingress chain in the order in which they run, each with its link id, or 0 if it has no link.
    /// </summary>
    public static IReadOnlyList<(uint Program, uint Link)> QueryTcx(uint nic)
    {
        const int most = 64;
        var programs = stackalloc uint[most];
        var links = stackalloc uint[most];
        var attributes = new BpfAttributes.ProgramQuery
        {
            TargetInterface = nic,
            AttachType = (uint)BpfAttachType.TcxIngress,
            ProgramIds = (ulong)programs,
            LinkIds = (ulong)links,
            Count = most,
        };
        var errno = TryCall(BpfCommand.ProgramQuery, &attributes, sizeof(BpfAttributes.ProgramQuery), out _);
        if (errno is Errno.NoEntry or Errno.Invalid)
        {
            // No chain yet, or a kernel before 6.6, which has none.
            return [];
        }

        Check(errno, $"reading the tcx chain of interface {nic}");
        var chain = new List<(uint, uint)>();
        for (var i = 0; i < attributes.Count; i++)
        {
            chain.Add((programs[i], links[i]));
        }

        return chain;
    }
}

/// <summary>A loaded program: its id, its name cut to 15 characters, the hash of its instructions (hex), its type (6 is XDP).</summary>
/// <param name="Verified">
/// The number of instructions that the verifier processed, including repeats, which indicates the load time. 0 before Linux 5.16.
/// </param>
internal sealed record ProgramFacts(uint Id, string Name, string Tag, uint Type, uint Verified);
