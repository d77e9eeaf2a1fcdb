using System.Runtime.InteropServices;

namespace Slipway.Xdp.Interop;

/// <summary>Waits for an RCU grace period, after which no CPU runs a BPF program that could have read the old data.</summary>
internal static unsafe class GracePeriod
{
    private const int Global = 1; // MEMBARRIER_CMD_GLOBAL, which is synchronize_rcu() inside
    private const int LongestPacketMilliseconds = 20;

    private static readonly nint s_callNumber = RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 283 : 324;

    /// <summary>Blocks for a few milliseconds. Afterwards, every packet is filtered with the data written before the call.</summary>
    public static void Pass()
    {
        // membarrier fails on kernels with nohz_full CPUs. Sleep instead; bpf/README.md requires at least 10 ms for packets to finish
        // reading the old data.
        if (Libc.Syscall(s_callNumber, Global, 0, 0) != 0)
        {
            _ = Libc.Poll(null, 0, LongestPacketMilliseconds);
        }
    }
}
