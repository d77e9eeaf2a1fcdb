using System.Collections.Concurrent;
using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Reporting;

namespace Slipway.Core.Refusals.Effects;

/// <summary>
/// Preflight check that refuses a machine config whose firewall would drop this computer's connections to the Talos API. Talos cannot roll
/// back a first config, so only the console could undo such a lockout.
/// </summary>
/// <param name="wiped">The node that the run wipes and then installs again; null if there is none.</param>
internal sealed class LockoutCheck(ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock, NodeSpec? wiped)
    : IPreflightCheck
{
    private const int TalosApi = 50000;

    private const int MaxNamed = 5;

    private readonly FirewallCache _chains = new(desired.Spec);

    public static LockoutCheck For(RunContext run, NodeSpec? wiped = null) =>
        new(run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock, wiped);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var members = new LiveMembers(desired, latest.Snapshot());
        var changes = desired.NodesInScope.Select(node => FindChange(node, members)).OfType<Change>().ToList();
        List<IPNetwork> own = [.. Cidrs.ParseAll([.. members.Needed.Nodes, .. PodRanges.For(desired.Spec)])];
        var sources = new ConcurrentDictionary<string, IReadOnlyList<IPAddress>>();
        await Parallel.ForEachAsync(changes, clock.Parallel(cancellationToken), async (change, token) =>
        {
            var (node, current, wanted) = change;
            var clients = await AskAsync(node, token);

            // If all clients belong to the cluster, this computer is one of them, such as the daemon's pod.
            var outsiders = clients.Where(client => !own.Exists(range => range.Contains(client))).ToList();
            var candidates = outsiders.Count > 0 ? outsiders : clients;

            // A client that the current rules do not admit arrives on an interface that Talos trusts, such as KubeSpan's.
            if (candidates.Count == 0 || (AdmitsAny(current, candidates) && !AdmitsAny(wanted, candidates)))
            {
                sources[node.Name] = candidates;
            }
        });

        var found = desired.NodesInScope.Select(node => node.Name).Where(sources.ContainsKey).ToList();
        if (found.FindAll(node => sources[node].Count == 0) is [_, ..] unknown)
        {
            log.Notice(
                $"{ShortList.Names(unknown, MaxNamed)}: could not check that Talos' firewall will admit this computer, because its source "
                    + "address is unknown; make sure that network.operatorCIDRs includes the address after any NAT or proxy",
                warning: true
            );
        }

        HarmfulChangesCheck.ThrowIfAny([
            .. from node in found
            where sources[node].Count > 0
            group node by string.Join(" or ", sources[node].Select(source => $"{source}").Order(StringComparer.Ordinal)) into nodes
            select Refuse([.. nodes], nodes.Key),
        ]);
    }

    /// <summary>Returns the firewall before and after the run; null if the run cannot lock this computer out of the node.</summary>
    private Change? FindChange(NodeSpec node, LiveMembers members)
    {
        if (latest.Nodes.GetValueOrDefault(node.Name) is not { Mode: not NodeMode.Unreachable } seen)
        {
            return null;
        }

        var config = members.Complete(node);
        var isFirstConfig = seen.Mode == NodeMode.Maintenance || node.Name == wiped?.Name;
        var running = isFirstConfig ? null : seen.RunningConfig;
        if (!isFirstConfig && (seen.Endpoint is not null || running is null || FirewallConfig.Read(running).HasSameRules(config)))
        {
            return null;
        }

        var wanted = _chains.Read(config.Text);
        return wanted.Admits("tcp", TalosApi, "0.0.0.0/0") && wanted.Admits("tcp", TalosApi, "::/0")
            ? null
            : new(node, _chains.Read(running), wanted);
    }

    /// <summary>
    /// Asks for this computer's source address. A node behind an endpoint sees only that endpoint, so a control plane is asked instead.
    /// </summary>
    private async Task<IReadOnlyList<IPAddress>> AskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var direct = desired
            .ActiveControlPlanes.Prepend(node)
            .FirstOrDefault(one => latest.Nodes.GetValueOrDefault(one.Name) is { Mode: not NodeMode.Unreachable, Endpoint: null });
        try
        {
            return direct is null ? [] : await fleet.Node(direct).SourceAddressesAsync(cancellationToken);
        }
        catch (SlipwayException)
        {
            // If the node has become unreachable, the phase that needs it reports the failure.
            return [];
        }
    }

    private static bool AdmitsAny(FirewallChain firewall, IEnumerable<IPAddress> sources) =>
        sources.Any(source => firewall.Admits("tcp", TalosApi, Cidrs.Single($"{source}")!));

    private static ChangeRefusal Refuse(IReadOnlyList<string> nodes, string source) =>
        new(
            nodes,
            $"Talos' firewall would lock out this computer, which connects from {source}",
            $"a firewall that admits {source} on port {TalosApi}",
            "rules that drop its connections",
            $"add {source} to network.operatorCIDRs, and make sure that neither policies.denyCIDRs nor a NetworkRuleConfig in your "
                + "config patches blocks it"
        );

    private sealed record Change(NodeSpec Node, FirewallChain Current, FirewallChain Wanted);
}
