namespace Slipway.Core.Validators.Effects;

/// <summary>The state of a validator client, and the evidence for it.</summary>
/// <param name="Reason">The text that completes a sentence starting with "its validator", such as "has caught up".</param>
internal sealed record ValidatorStatus(ValidatorState State, string Reason)
{
    public static ValidatorStatus Absent { get; } = new(ValidatorState.Absent, "does not exist");

    public static ValidatorStatus Stopped { get; } = new(ValidatorState.Stopped, "does not run");

    public static ValidatorStatus StoppedOnPurpose { get; } = new(ValidatorState.Stopped, "was stopped on purpose");

    public static ValidatorStatus OnOtherPorts { get; } =
        new(ValidatorState.Silent, "has a ready pod, but does not use the ports of policies.rpc and policies.gossip");

    public static ValidatorStatus CaughtUp { get; } = new(ValidatorState.CaughtUp, "has caught up");

    public static ValidatorStatus Healthy { get; } =
        new(ValidatorState.CaughtUp, "tells no newest slot to compare with, so it counts as caught up by getHealth, up to 128 slots early");

    public static ValidatorStatus Loading { get; } =
        new(ValidatorState.Silent, "is starting: its RPC does not listen yet") { IsStarting = true };

    public static ValidatorStatus Replaying { get; } =
        new(ValidatorState.Behind, "is starting: it has received no shreds yet") { IsStarting = true };

    public static ValidatorStatus NoAnswer(string? problem) => new(ValidatorState.Silent, $"does not respond: {problem}");

    /// <param name="pod">The operator's pod that may be a validator.</param>
    public static ValidatorStatus Unreachable(string pod, string advice) =>
        new(ValidatorState.Silent, $"cannot be queried: the pod {pod} runs, but no RPC responds") { QueryAdvice = advice };

    public static ValidatorStatus NotVoting(long lag) =>
        new(ValidatorState.Behind, $"keeps up, but its last vote is {lag} slots old") { SlotsBehind = lag, HasStoppedVoting = true };

    /// <summary>True if the validator has a StatefulSet that Slipway generated.</summary>
    public bool IsDeployed { get; init; }

    /// <summary>How to make the validator observable. Set only if a pod of the operator is the only sign of a validator.</summary>
    public string? QueryAdvice { get; private init; }

    public string? Identity { get; init; }

    public bool? IsHealthy { get; init; }

    /// <summary>True if the client has replayed all shreds that it received, but its slot does not advance.</summary>
    public bool WaitsForCluster { get; init; }

    /// <summary>Evidence that the whole Solana cluster has halted; null if there is none.</summary>
    public HaltEvidence? Halt { get; init; }

    public bool HasStoppedVoting { get; private init; }

    public bool IsStarting { get; init; }

    /// <summary>The RPC accepts a request, but does not respond.</summary>
    public bool Hangs { get; init; }

    /// <summary>A stage of <see cref="StartProgress"/>; null if the client reports none.</summary>
    public string? StartStage { get; init; }

    /// <summary>Replay has stalled while the Solana cluster advances.</summary>
    public bool IsStuck { get; init; }

    /// <summary>The client lacks a block that its identity produced, and stalls until it runs with another identity.</summary>
    public bool LacksOwnBlock { get; init; }

    /// <summary>The newest slot that the client has replayed.</summary>
    public long? Slot { get; init; }

    public long? SlotsBehind { get; init; }

    public bool? IsDelinquent { get; init; }

    /// <summary>True if replay is current. This includes a holder that counts as behind only because its votes have stopped.</summary>
    public bool KeepsUp => State == ValidatorState.CaughtUp || HasStoppedVoting;

    public bool IsDown => State is ValidatorState.Stopped or ValidatorState.Silent or ValidatorState.Behind;
}
