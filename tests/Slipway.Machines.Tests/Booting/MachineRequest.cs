namespace Slipway.Machines.Tests.Booting;

/// <summary>A machine to boot. It has busybox, the node agent and the filter, at the places where the system extension has them.</summary>
internal sealed record MachineRequest
{
    /// <summary>A line of kernels: <c>6.12</c>, <c>6.18</c> or <c>newest</c>.</summary>
    public required string Kernel { get; init; }

    public int Cpus { get; init; } = 2;

    public int Megabytes { get; init; } = 1024;

    public IReadOnlyList<VirtualNic> Nics { get; init; } = [];

    /// <summary>Added to the kernel's command line.</summary>
    public string KernelArguments { get; init; } = "";

    /// <summary>Fills a folder that is laid over the machine's root.</summary>
    public Action<string>? WriteFiles { get; init; }

    /// <summary>Attempts to boot: under emulation, Linux sometimes crashes or loses a timer.</summary>
    public int MostBoots { get; init; } = 3;
}
