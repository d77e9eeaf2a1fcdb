using System.Collections.Concurrent;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Importing;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Commands.Importing;

/// <summary>Reads a running cluster through an operator's talosconfig; changes nothing.</summary>
internal sealed class LiveClusterReader(CommandContext context, TalosconfigNodes known)
{
    private readonly ConcurrentQueue<string> _unread = [];

    private readonly List<ManifestId> _foreignPolicies = [];

    /// <summary>The client of each node that was observed, by the name in its observation.</summary>
    private readonly Dictionary<string, ITalosNode> _clients = [];

    /// <exception cref="SlipwayException">No control plane returned its machine config.</exception>
    public async Task<LiveCluster> ReadAsync(CancellationToken cancellationToken)
    {
        var first = await ObserveNamedAsync(cancellationToken);
        var controlPlanes = first.Where(node => node.Seen is { MachineType: not "worker", Config: not null }).ToList();
        var lead = controlPlanes is [var found, ..]
            ? found
            : throw new SlipwayException(FailureReason.Unreachable, "no control plane returned its machine config")
            {
                Expected = "a reachable control plane, and a talosconfig with the role os:admin",
                Found = string.Join(
                    "; ",
                    first.Select(node => $"{node.Address}: {node.Seen.Failure?.Message ?? "no machine config"}").Take(3)
                ),
                Hint = "name control planes with --node, and choose a context that has that role with --context",
            };
        var (secrets, findings) = SecretsFromConfig.Read(lead.Address, lead.Seen.Config!.Reveal());
        context.Output.Redactor.Register((secrets ?? throw new BadInputException(findings)).Secrets);
        var access = Access(lead, secrets).WithFallbacks(controlPlanes.Select(node => node.Address));
        context.Output.Redactor.Register(access.Client.Key);
        using var clusters = new KubernetesConnector(TimeProvider.System)
        {
            RequestTimeout = RequestTimeoutSetting.Read(context),
            Proxy = known.Proxy,
        };
        using var kubernetes = clusters.Connect(access);
        var cluster = await ObserveAsync(kubernetes, cancellationToken);
        if (cluster.Nodes is not null)
        {
            first = [.. first.Where(node => !HasBorrowedAddress(node))];
        }

        // Discover the remaining nodes through Kubernetes or etcd, because the talosconfig often names only a few control planes.
        var members = cluster.Nodes is null ? await ListMembersAsync(lead.Seen, cancellationToken) : ListRegistered(cluster.Nodes);
        var others = members
            .Select(member => member.Address)
            .Where(address => first.All(node => !node.Seen.Links.Any(link => link.Addresses.Any(own => own.Split('/')[0] == address))))
            .Where(address => first.All(node => node.Address != address))
            .Select(TalosconfigNodes.NodeAt)
            .ToList();
        var all = first.Concat(await ObserveAsync(others, cancellationToken)).ToList();
        var unreachable = all.FindAll(node => node.Seen is not { Config: not null, Talos: not null });
        foreach (var silent in unreachable)
        {
            _unread.Enqueue($"{silent.Address} is left out: {silent.Seen.Failure?.Message ?? "it returned no machine config"}");
        }

        var nodes = all.Where(node => node.Seen is { Config: not null, Talos: not null })
            .Select(node => new LiveNode(node.Seen, node.Address, RegisteredName(cluster, node)))
            .DistinctBy(node => node.Seen.Uuid ?? node.Address)
            .OrderBy(node => node.Role)
            .ThenBy(node => node.Name, StringComparer.Ordinal)
            .ToList();
        return new LiveCluster(await InParallel.SelectAsync(nodes, AddHardwareAsync, cancellationToken), secrets, cluster)
        {
            Unread = [.. _unread],
            ForeignPolicies = _foreignPolicies,
            Unreachable =
            [
                .. unreachable.Select(node =>
                    members.Find(member => member.Address == node.Address) ?? TalosconfigNodes.NodeAt(node.Address)
                ),
            ],
            OperatorCidrs = await OperatorNetworks.FindAsync([.. nodes.Select(node => node.Address)], known.Proxy, cancellationToken),
        };
    }

    private static List<NodeSpec> ListRegistered(IEnumerable<KubernetesNode> nodes) =>
        [
            .. from node in nodes
            where !node.RunsOtherSystem
            from address in node.InternalAddresses.Take(1)
            let isValidator = node.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
            select TalosconfigNodes.NodeAt(address) with
            {
                Name = node.Name,
                Role = node.IsControlPlane ? NodeRole.ControlPlane : NodeRole.Worker,
                Profile = isValidator ? ValidatorClient.Agave.Text() : null,
            },
        ];

    /// <summary>Lists the control planes from etcd's members, which works while Kubernetes is down and even without a quorum.</summary>
    private async Task<List<NodeSpec>> ListMembersAsync(NodeObservation lead, CancellationToken cancellationToken)
    {
        try
        {
            return
            [
                .. from member in await _clients[lead.Name].EtcdMembersAsync(local: true, cancellationToken)
                from address in member.PeerAddresses.Take(1)
                let name = member.Hostname.Length > 0 ? member.Hostname : address
                select TalosconfigNodes.NodeAt(address) with
                {
                    Name = name,
                    Role = NodeRole.ControlPlane,
                },
            ];
        }
        catch (SlipwayException error)
        {
            _unread.Enqueue($"etcd does not list its members, so control planes may be missing: {error.Message}");
            return [];
        }
    }

    private async Task<LiveNode> AddHardwareAsync(LiveNode node, CancellationToken cancellationToken)
    {
        try
        {
            var machine = await MaintenanceSurvey.ReadHardwareAsync(_clients[node.Seen.Name], node.Seen, cancellationToken);
            return node with { Detail = machine.Detail, NumaNodes = machine.NumaNodes, Queues = machine.Queues };
        }
        catch (SlipwayException error)
        {
            _unread.Enqueue($"{node.Address}: its hardware and routes could not be read: {error.Message}");
            return node;
        }
    }

    /// <summary>
    /// Observes the context's nodes. If they are all workers or unreachable, also observes its endpoints, which are control planes.
    /// </summary>
    private async Task<IReadOnlyList<(string Address, NodeObservation Seen)>> ObserveNamedAsync(CancellationToken cancellationToken)
    {
        var named = await ObserveAsync(known.Nodes, cancellationToken);
        if (named.Any(node => node.Seen is { MachineType: not "worker", Config: not null }))
        {
            return named;
        }

        var endpoints = await ObserveAsync([.. known.Endpoints.ExceptBy(_clients.Keys, node => node.Name)], cancellationToken);
        return [.. named, .. endpoints.Where(node => node.Seen.Config is not null)];
    }

    /// <summary>
    /// True if the node was reached on a nonstandard port, through a tunnel, or by a name that a Talos endpoint resolved. The spec then
    /// needs the node's real address from Kubernetes.
    /// </summary>
    private static bool HasBorrowedAddress((string Address, NodeObservation Seen) node) =>
        node.Seen.Config is not null
        && (
            node.Seen.Name != node.Address
            || node.Address is "localhost" or "127.0.0.1" or "::1"
            || (node.Seen.Endpoint is not null && !System.Net.IPAddress.TryParse(node.Address, out _))
        );

    private async Task<IReadOnlyList<(string Address, NodeObservation Seen)>> ObserveAsync(
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        foreach (var node in nodes)
        {
            _clients[node.Name] = known.Fleet.Node(node);
        }

        return await InParallel.SelectAsync(
            nodes,
            async (node, token) => (node.Address, await _clients[node.Name].ObserveAsync(ObservationDepth.Full, token)),
            cancellationToken
        );
    }

    private KubernetesAccess Access((string Address, NodeObservation Seen) lead, SecretsBundle secrets)
    {
        var identity = ClientIdentity.MintKubernetesAdmin(secrets.Kubernetes, TimeSpan.FromDays(1), context.Environment.Time.GetUtcNow());
        var endpoint = new LiveNode(lead.Seen, lead.Address, null).Endpoint ?? $"https://{lead.Address}:6443";
        return new KubernetesAccess("imported", endpoint, secrets.Kubernetes.Certificate, identity.Pair);
    }

    private async Task<ClusterObservation> ObserveAsync(ICluster kubernetes, CancellationToken cancellationToken)
    {
        try
        {
            var owned = new Dictionary<ManifestId, System.Text.Json.Nodes.JsonObject>();
            foreach (var (apiVersion, kind) in PolicySet.Kinds)
            {
                foreach (var (id, live) in await kubernetes.OwnedAsync(apiVersion, kind, cancellationToken))
                {
                    owned[id] = live;
                }
            }

            foreach (var (apiVersion, kind) in PolicySet.Kinds.Union([("networking.k8s.io/v1", "NetworkPolicy")]))
            {
                var policies = await kubernetes.ObjectsAsync(apiVersion, kind, cancellationToken);
                _foreignPolicies.AddRange(policies.Select(policy => policy.Id).Except(owned.Keys));
            }

            var release = await CiliumFacts.FindReleaseAsync(kubernetes, CiliumOwner.Slipway, cancellationToken);
            // A Cilium without a Helm release came from somewhere else, such as Talos' inline manifests.
            release ??= await CiliumFacts.FindReleaseAsync(kubernetes, CiliumOwner.Other, cancellationToken);
            var daemonSets = await kubernetes.ObjectsAsync("apps/v1", "DaemonSet", cancellationToken);
            return new ClusterObservation
            {
                ApiReady = true,
                Nodes = await kubernetes.NodesAsync(cancellationToken),
                OwnedPolicies = owned,
                StatefulSets = await kubernetes.StatefulSetsAsync(cancellationToken),
                Release = release,
                ReleaseDrift = await ReleaseComparison.FindDriftAsync(kubernetes, release, cancellationToken),
                OtherNetworking = OtherNetworking.Find(daemonSets),
                HasReadyAgents = OtherNetworking.HasReadyAgents(daemonSets),
            };
        }
        catch (SlipwayException error)
            when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.Kubernetes)
        {
            _unread.Enqueue(
                $"Kubernetes does not respond, so its nodes, validators, Cilium and network policies are unknown: {error.Message}"
            );
            return ClusterObservation.Nothing;
        }
    }

    private static string? RegisteredName(ClusterObservation cluster, (string Address, NodeObservation Seen) node) =>
        cluster
            .Nodes?.FirstOrDefault(registered =>
                registered.InternalAddresses.Any(address =>
                    address == node.Address || node.Seen.Links.Any(link => link.Addresses.Any(own => own.Split('/')[0] == address))
                )
            )
            ?.Name;
}
