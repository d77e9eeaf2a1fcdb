using System.ComponentModel;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Flows;

namespace Slipway.Core.Evidence;

/// <summary>The results of all queries to one node's Cilium agent, XDP filter and Talos API.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeAnswers
{
    /// <summary>The node's name in the spec.</summary>
    public required string Node { get; init; }

    public Answer<CiliumAgentStatus> Status { get; init; } = Answer.NotAsked<CiliumAgentStatus>();

    internal Answer<AgentSettings> Settings { get; init; } = Answer.NotAsked<AgentSettings>();

    /// <summary>The policy state of the node's host endpoint in Cilium.</summary>
    public Answer<IReadOnlyList<EndpointPolicy>> Host { get; init; } = Answer.NotAsked<IReadOnlyList<EndpointPolicy>>();

    public Answer<IReadOnlyList<HealthProbe>> Health { get; init; } = Answer.NotAsked<IReadOnlyList<HealthProbe>>();

    public Answer<IReadOnlyList<IptablesRule>> Iptables { get; init; } = Answer.NotAsked<IReadOnlyList<IptablesRule>>();

    /// <summary>The nftables tables that have a NAT chain; null if no probe pod was started for them.</summary>
    internal Answer<IReadOnlyList<string>>? NatTables { get; init; }

    public Answer<IReadOnlyList<QueueDiscipline>> Queues { get; init; } = Answer.NotAsked<IReadOnlyList<QueueDiscipline>>();

    /// <summary>The node's links, as Talos reports them.</summary>
    internal IReadOnlyList<LinkObservation> Links { get; init; } = [];

    /// <summary>The XDP filter's protection when the node was observed; null if it is not a validator node.</summary>
    internal FilterProtection? Protection { get; init; }

    /// <summary>The newest flows that a policy refused, or would have refused.</summary>
    public Answer<FlowLog> Refused { get; init; } = Answer.NotAsked<FlowLog>();

    public Answer<IReadOnlyList<MetricSample>> AgentMetrics { get; init; } = Answer.NotAsked<IReadOnlyList<MetricSample>>();

    public Answer<IReadOnlyList<MetricSample>> HubbleMetrics { get; init; } = Answer.NotAsked<IReadOnlyList<MetricSample>>();

    /// <summary>Size of the file that Hubble writes flows to, in bytes.</summary>
    public Answer<string> ExportSize { get; init; } = Answer.NotAsked<string>();

    /// <summary>Two status samples from the XDP filter's agent, a few seconds apart; the second may be missing.</summary>
    public Answer<IReadOnlyList<FilterStatus>> Filter { get; init; } = Answer.NotAsked<IReadOnlyList<FilterStatus>>();

    /// <summary>True if no validator was seen to run on the node. Checked only where the spec wants the filter.</summary>
    internal bool IsValidatorAbsent { get; init; }

    /// <summary>The result of --provoke-guard; null if it was not requested for this node.</summary>
    internal Answer<GuardTrial>? Trial { get; init; }

    /// <summary>The validator's CPUs; null if the node has no CPU layout or runs no validator.</summary>
    internal Answer<CpuPlacement>? ValidatorCpus { get; init; }

    /// <summary>Results of 'slipway doctor' for the node.</summary>
    public IReadOnlyList<CheckLine> Checks { get; init; } = [];
}
