namespace Slipway.Rehearsal;

/// <summary>The real XDP agent to run for the machines of a rehearsal. Requires root, and iproute2 and util-linux on the PATH.</summary>
public sealed record AgentProgram
{
    /// <summary>Absolute path of xdp-agent.</summary>
    public required string Agent { get; init; }

    /// <summary>Absolute path of the BPF object that the agent loads.</summary>
    public required string Filter { get; init; }
}
