using System.ComponentModel;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Layouts;

namespace Slipway.Core.Observing.Effects;

/// <summary>A summary of one node, as 'slipway nodes' shows it. Fields that the node did not report are null.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeOverview
{
    public required string Name { get; init; }

    public required string Address { get; init; }

    public required string Role { get; init; }

    /// <summary>The node's state as display text.</summary>
    public required string State { get; init; }

    /// <summary>True if Talos reports that the node is ready.</summary>
    public required bool Ready { get; init; }

    public string? Talos { get; init; }

    /// <summary>The kubelet's version.</summary>
    public string? Kubernetes { get; init; }

    /// <summary>Null if Kubernetes does not know the node or does not respond.</summary>
    public bool? KubernetesReady { get; init; }

    public bool IsCordoned { get; init; }

    /// <summary><c>leader</c>, <c>follower</c>, <c>learner</c>; null for workers.</summary>
    public string? Etcd { get; init; }

    /// <summary>The profile named in the spec.</summary>
    public string? Profile { get; init; }

    public int? Cpus { get; init; }

    /// <summary>The CPUs that the kernel isolates for a validator (<c>isolcpus</c>).</summary>
    public string? IsolatedCpus { get; init; }

    /// <summary>Mode of the packet filter; null where the spec wants none.</summary>
    public string? Filter { get; init; }

    /// <summary><c>uki</c> or <c>grub</c>.</summary>
    public string? Boot { get; init; }

    /// <summary>Id of the image factory's schematic; null for an image from elsewhere.</summary>
    public string? Schematic { get; init; }

    /// <summary>Queries the nodes, etcd and Kubernetes. Changes nothing.</summary>
    public static async Task<IReadOnlyList<NodeOverview>> GatherAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        var spec = run.Desired.Spec;
        var fleet = run.Ports.Fleet;
        var conditions = ObserveConditionsAsync(run, nodes, cancellationToken);
        var etcd = EtcdSurvey.AskAsync(fleet, [.. nodes.Where(node => node.Role == NodeRole.ControlPlane)], cancellationToken);
        var filters = InParallel.SelectAsync(nodes, (node, token) => ReadFilterModeAsync(spec, fleet, node, token), cancellationToken);
        await Task.WhenAll(conditions, etcd, filters);
        var members = (await etcd).Nodes.ToDictionary(node => node.Node);
        return
        [
            .. (await conditions).Zip(await filters, (condition, filter) =>
                Describe(condition, run.Facts, members.GetValueOrDefault(condition.Node.Name)) with
                {
                    Filter = filter,
                }
            ),
        ];
    }

    /// <summary>Returns the conditions of these nodes, gathering only the facts that are needed for them.</summary>
    internal static async Task<IReadOnlyList<NodeCondition>> ObserveConditionsAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        LocalFacts.For(run).Observe();
        var facts = NodeFacts.For(run);
        await Task.WhenAll(
            facts.ObserveAsync(nodes, ObservationDepth.Full, cancellationToken),
            KubernetesFacts.For(run).ObserveAsync(cancellationToken)
        );

        // The condition of a control plane depends on etcd's quorum and members.
        if (nodes.Any(node => node.Role == NodeRole.ControlPlane))
        {
            await facts.ObserveAsync(run.Desired.Spec.ControlPlanes.Except(nodes), ObservationDepth.Stage, cancellationToken);
            await facts.ObserveEtcdAsync(cancellationToken);
        }

        return NodeCondition.DecideAll(run.Desired.Spec, nodes, run.Facts.Snapshot());
    }

    /// <summary>Returns the text for the STATE column of node tables.</summary>
    internal static string DescribeState(NodeCondition condition, NodeObservation seen) =>
        condition.State switch
        {
            NodeState.New when condition.IsMissing => "in maintenance mode",
            NodeState.Wiped => "wiped",
            NodeState.Moved => "at another address",
            NodeState.StaleMember => NodeDescription.StaleMember,
            NodeState.Dead => "down",
            NodeState.Stranger when seen.Failure?.IsOfOtherCluster != true => "another machine",
            _ => NodeDescription.Brief(seen),
        };

    private static NodeOverview Describe(NodeCondition condition, IFacts facts, EtcdNode? member)
    {
        var node = condition.Node;
        var seen = facts.Nodes[node.Name];
        var registered = facts.Cluster.NodeFor(node);
        return new()
        {
            Name = node.Name,
            Address = node.Address,
            Role = NodeIdentityCheck.TalosName(node.Role),
            State = DescribeState(condition, seen),
            Ready = seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true },
            Talos = seen.Talos?.ToString(),
            Kubernetes = registered?.KubeletVersion,
            KubernetesReady = registered?.Ready,
            IsCordoned = registered?.IsCordoned == true,
            Etcd = member?.Role,
            Profile = node.Profile,
            Cpus = seen.Threads,
            IsolatedCpus = ParseIsolatedCpus(seen.Boot?.Cmdline),
            Boot = seen.Boot?.Uki switch
            {
                true => "uki",
                false => "grub",
                null => null,
            },
            Schematic = seen.Boot?.SchematicId is { Length: > 0 } id ? id : null,
        };
    }

    /// <summary>Returns the CPU list of the last <c>isolcpus=flag,…,list</c> argument, which is the one that the kernel uses.</summary>
    private static string? ParseIsolatedCpus(string? cmdline)
    {
        const string Prefix = "isolcpus=";
        var argument = cmdline?.Split(' ').LastOrDefault(word => word.StartsWith(Prefix, StringComparison.Ordinal));
        if (argument is null)
        {
            return null;
        }

        var cpus = argument[Prefix.Length..].Split(',').Where(part => part.Length > 0 && char.IsAsciiDigit(part[0])).ToList();
        return cpus.Count > 0 ? string.Join(',', cpus) : null;
    }

    private static async Task<string?> ReadFilterModeAsync(
        ClusterSpec spec,
        ITalosFleet fleet,
        NodeSpec node,
        CancellationToken cancellationToken
    )
    {
        if (!AgentConfigJson.IsWanted(spec, node))
        {
            return null;
        }

        try
        {
            var (file, now) = await FilterStatusReading.ReadAsync(fleet.Node(node), known: null, cancellationToken);
            if (FilterJudge.DescribeProblem(file, now, out var status) is null)
            {
                return status!.Mode.ToString().ToLowerInvariant();
            }

            return file is { Text: null, Problem: null } ? "not active" : "unknown";
        }
        catch (SlipwayException)
        {
            return "unknown";
        }
    }
}
