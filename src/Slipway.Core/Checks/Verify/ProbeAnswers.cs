using System.ComponentModel;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence;

/// <summary>Results of network tests by short-lived pods.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbeAnswers
{
    /// <summary>An external host that validators and Jupiter pods need.</summary>
    public const string OutsideName = "api.mainnet-beta.solana.com";

    /// <summary>A connection from a pod to a pod on another node.</summary>
    public Answer<AnswerReport> Pod { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>A connection to the same pod through its Service.</summary>
    public Answer<AnswerReport> Service { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>
    /// The result of the NodePort probe, which tests direct server return (DSR); null if that cannot be tested in this cluster.
    /// </summary>
    internal NodePortProbe? NodePort { get; init; }

    /// <summary>A packet as large as the MTU, to a pod on another node.</summary>
    public Answer<AnswerReport> LargePacket { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>A DNS lookup of a cluster-internal name.</summary>
    public Answer<AnswerReport> ClusterName { get; init; } = Answer.NotAsked<AnswerReport>();

    public Answer<AnswerReport> Outside { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>A lookup of the <see cref="ForbiddenName"/> from a pod that may resolve it.</summary>
    public Answer<AnswerReport> FreeLookup { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>A lookup of the forbidden name from a pod with Jupiter's labels.</summary>
    public Answer<AnswerReport> JupiterLookup { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>A lookup of a cluster-internal name from a pod with Jupiter's labels, which the policies allow.</summary>
    internal Answer<AnswerReport>? JupiterClusterName { get; init; }

    /// <summary>An RPC call to the first validator node from a pod with Jupiter's labels.</summary>
    public Answer<AnswerReport> JupiterRpc { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>Hubble's verdict on the connection of <see cref="JupiterRpc"/>.</summary>
    public Answer<Flow> JupiterFlow { get; init; } = Answer.NotAsked<Flow>();

    /// <summary>A connection to the same RPC port from a pod without Jupiter's labels.</summary>
    public Answer<AnswerReport> StrangerRpc { get; init; } = Answer.NotAsked<AnswerReport>();

    /// <summary>Hubble's verdict on the connection of <see cref="StrangerRpc"/>.</summary>
    public Answer<Flow> StrangerFlow { get; init; } = Answer.NotAsked<Flow>();

    /// <summary>Why the first validator node refused the connection from Jupiter's pod.</summary>
    internal RpcRefusal Refusal { get; init; }

    /// <summary>The RPC tests against the other validator nodes.</summary>
    internal IReadOnlyList<RpcTrial> OtherNodes { get; init; } = [];

    internal IReadOnlyList<RpcServiceCall> RpcServices { get; init; } = [];

    /// <summary>One trace for each node on which a policy was expected to deny a connection.</summary>
    internal IReadOnlyList<DeniedFlowTrace> Traces { get; init; } = [];

    /// <summary>Creates the results for when no probe pod could be placed. The first result carries the reason.</summary>
    public static ProbeAnswers Failed(string problem)
    {
        var other = new Answer<AnswerReport>("slipway-probe", null, "no probe pod could be placed, see above");
        return new ProbeAnswers
        {
            Pod = other with { Problem = problem },
            Service = other,
            LargePacket = other,
            ClusterName = other,
            Outside = other,
            FreeLookup = other,
            JupiterLookup = other,
            JupiterRpc = other,
            StrangerRpc = other,
            JupiterFlow = new Answer<Flow>(other.Command, null, other.Problem),
            StrangerFlow = new Answer<Flow>(other.Command, null, other.Problem),
        };
    }
}

/// <summary>The result of a SYN from one node to a NodePort on a second node, with the backend pod on a third.</summary>
internal sealed record NodePortProbe(string Sender, string Entry, string Backend, Answer<AnswerReport> Answer);

/// <summary>The connections to one node's RPC from Jupiter's pod and from another pod, each with Hubble's verdict.</summary>
internal sealed record RpcTrial(
    string Node,
    Answer<AnswerReport> Jupiter,
    Answer<Flow> JupiterFlow,
    Answer<AnswerReport> Stranger,
    Answer<Flow> StrangerFlow,
    RpcRefusal Refusal
);

/// <summary>A connection that a node's policies were expected to deny, as it appears in Hubble and in the flow log.</summary>
internal sealed record DeniedFlowTrace(string Node, Answer<Flow> Shown, Answer<Flow> Kept)
{
    public bool IsAllowed => Shown.Value?.Verdict == FlowVerdict.Forwarded;
}

/// <summary>A call from Jupiter's pod through a validator's RPC Service.</summary>
internal sealed record RpcServiceCall(string Service, Answer<AnswerReport> Answer, bool HasReadyPod);

/// <summary>Why a node's RPC port refuses connections, as determined from inside the node.</summary>
internal enum RpcRefusal
{
    /// <summary>A validator may be running on the node, but does not respond.</summary>
    Unexplained,

    NoValidator,

    OnlyLoopback,
}
