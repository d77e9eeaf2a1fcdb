using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.FaultInjection.Simulation;

internal sealed record NodeObject(string Address, string Kubelet, bool IsCordoned = false, bool IsCordonedBySlipway = false)
{
    public UpgradeMark? Upgrade { get; init; }

    public string? Uuid { get; init; }
}

/// <summary>All that Kubernetes keeps in etcd. A value, so that it is its own snapshot.</summary>
internal sealed record KubernetesData
{
    public ImmutableSortedDictionary<string, NodeObject> Nodes { get; init; } = ImmutableSortedDictionary<string, NodeObject>.Empty;

    public ImmutableList<Manifest> Objects { get; init; } = [];

    public ImmutableList<ReleaseObservation> Releases { get; init; } = [];

    public ImmutableDictionary<string, SharedLease> Leases { get; init; } = [];
}

/// <summary>The machines in a rack, and what they do among themselves.</summary>
internal sealed class Site(int seed)
{
    /// <summary>The address of a load balancer in front of all control planes.</summary>
    public const string LoadBalancer = "192.0.2.250";

    /// <summary>The address from which Slipway connects.</summary>
    public const string Operator = "198.51.100.7";

    private static readonly TimeSpan s_learnerPhase = TimeSpan.FromSeconds(38);

    /// <summary>Every etcd cluster that was ever started, oldest first.</summary>
    public List<Etcd> Clusters { get; } = [];

    /// <summary>True if the members of an older etcd have replaced the data of the last restore.</summary>
    public bool WasRestoreOverwritten { get; set; }

    /// <summary>False for machines that do not report their default boot entry, as with GRUB.</summary>
    public bool ReportsDefaultEntry { get; } = seed % 5 != 0;

    /// <summary>True if control planes report their API servers, so that Slipway waits for each one.</summary>
    public bool ReportsApiServers { get; init; }

    public SteppedClock Clock { get; } = new();

    public Reply Reply => field ??= new(Clock, seed);

    public List<Machine> Machines { get; } = [];

    public Snapshots Snapshots { get; } = new();

    /// <summary>Bad installer images, by their tag.</summary>
    public Dictionary<string, Flaw> Flaws { get; } = [];

    /// <summary>Null where each worker's operator runs a validator by a manifest.</summary>
    public PairPods? Pair { get; set; }

    /// <summary>Null while connections hold.</summary>
    public Cut? Cut { get; set; }

    /// <summary>Until this time the operator does not reach the Kubernetes API, although the nodes do.</summary>
    public TimeSpan ApiReturns { get; set; }

    /// <summary>The cluster behind the Kubernetes API; null while none has a quorum.</summary>
    public Etcd? Serving => Clusters.FindLast(etcd => etcd.HasQuorum);

    /// <param name="address">Null for one that no machine has had.</param>
    public Machine AddMachine(string talos, string? address = null)
    {
        var number = Machines.Count + 1;
        Machines.Add(new Machine(this, number, address ?? $"192.0.2.{number}", $"ghcr.io/siderolabs/installer:{talos}"));
        return Machines[^1];
    }

    public Machine? At(string address) => Machines.Find(machine => machine.Address == address && machine.Power != Power.Off);

    public Machine? Owning(string serial) => Machines.Find(machine => serial.StartsWith($"M{machine.Number}-", StringComparison.Ordinal));

    /// <summary>The machine whose kubelet keeps this Node ready. Of two machines with that name, the older one has the Node.</summary>
    public Machine? Behind(string node) =>
        Machines.Find(machine => machine is { Runs: true, Reach: Reach.All } && machine.Active!.Hostname == node && ReachesApi(machine));

    public bool ServesApi(string address) =>
        Serving is not null
        && (address == LoadBalancer ? Machines.Exists(machine => machine.ServesApi) : At(address) is { ServesApi: true });

    /// <summary>Describes all that a recovery can change. Two equal descriptions mean that there was no progress.</summary>
    public string DescribeState()
    {
        var machines =
            from machine in Machines
            let config = machine.Active?.Text.Reveal().GetHashCode(StringComparison.Ordinal)
            let images = $"{machine.Image} {machine.Slots.Default.Name}"
            select $"{machine} {machine.Power} {images} {config} {machine.Etcd?.Members.Count} {machine.IsCaughtUp}";
        var nodes = Serving?.Data.Nodes.Select(node => $"{node.Key} {node.Value.IsCordoned}") ?? [];
        return string.Join('\n', [.. machines, .. nodes, $"{Serving?.Data.Objects.Count} {Pair?.Voter}"]);
    }

    /// <param name="snapshot">Null for a bootstrap.</param>
    public void StartEtcd(Machine first, KubernetesData? snapshot)
    {
        first.Etcd = new Etcd(snapshot ?? new(), Member.Create(first, snapshot is null ? "etcd-cluster" : ""));
        Clusters.Add(first.Etcd);
        WasRestoreOverwritten = false;
        Settle();
    }

    /// <summary>Call it after each change: members join, kubelets register, validators start.</summary>
    public void Settle()
    {
        OverwriteRestore();
        if (Serving is { } etcd)
        {
            Settle(etcd);
        }

        foreach (var member in Clusters.Where(cluster => cluster.HasQuorum).SelectMany(cluster => cluster.Running))
        {
            member.Machine.HasSeenQuorum = true;
        }

        Pair?.Settle();
    }

    /// <summary>The leader of an older etcd takes over a restored member that has the same cluster ID and member ID as its own.</summary>
    private void OverwriteRestore()
    {
        foreach (var old in Clusters.SkipLast(1).Where(etcd => etcd.HasQuorum && etcd.Id == Clusters[^1].Id))
        {
            if (
                Clusters[^1].Running.FirstOrDefault(member => member.Id == old.Id) is { } restored
                && old.Members.Exists(member => member.Id == old.Id && member.Machine == restored.Machine)
            )
            {
                restored.Machine.Etcd = old;
                WasRestoreOverwritten = true;
            }
        }
    }

    private void Settle(Etcd etcd)
    {
        foreach (var learner in etcd.Running.Where(member => member.CatchesUpAt <= Clock.Elapsed))
        {
            learner.CatchesUpAt = null;
        }

        foreach (var machine in Machines.Where(machine => machine.Runs && ReachesApi(machine)))
        {
            if (machine is { Active.IsControlPlane: true, Etcd: null, HasLeftEtcd: false })
            {
                TryJoin(etcd, machine);
            }

            RunKubelet(etcd, machine, machine.Active!);
        }

        var oldest = etcd.Members.Min(member => member.Machine.Active?.FindEtcd(member.Machine.Slots.Running.Talos) ?? 0);
        etcd.Version = Math.Max(etcd.Version, oldest);
    }

    /// <summary>False only if the firewalls of all members are closed to the machine.</summary>
    private bool ReachesApi(Machine machine) =>
        Serving?.Running.Any(member => member.Machine == machine || member.Machine.Active!.Admits(machine, Config.ApiPort)) != false;

    private void TryJoin(Etcd etcd, Machine machine)
    {
        // Talos first removes a member with the same hostname (services/etcd.go, addMember).
        etcd.Members.RemoveAll(member => member.Hostname == machine.Active!.Hostname && etcd.Members.Count > 1);

        // etcd accepts no member while another is down or still a learner, nor a second one with the same peer URL.
        var isBlocked = etcd.Members.Exists(member => member.IsLearner || member.Machine.Address == machine.Address);
        var reachesEtcd = etcd.Running.Any(member => member.Machine.Active!.Admits(machine, Config.EtcdPort));
        if (isBlocked || !reachesEtcd || etcd.Running.Count() < etcd.Members.Count)
        {
            return;
        }

        machine.Etcd = etcd;
        var learner = Member.Create(machine, $"{Clock.GetUtcNow().ToUnixTimeSeconds()}");
        learner.CatchesUpAt = Clock.Elapsed + s_learnerPhase;
        etcd.Members.Add(learner);
        Clock.After(s_learnerPhase, Settle);
    }

    private void RunKubelet(Etcd etcd, Machine machine, Config config)
    {
        var node = etcd.Data.Nodes.GetValueOrDefault(config.Hostname);
        var isSecondMachine = Behind(config.Hostname) is { } holder && holder != machine;
        if (node is null ? machine.HasRegistered : isSecondMachine)
        {
            return;
        }

        if (node is null && config.IsValidator && Pair is null)
        {
            // As its operator would.
            var validator = ValidatorOf(config.Hostname);
            etcd.Data = etcd.Data with { Objects = etcd.Data.Objects.RemoveAll(other => other.Id == validator.Id).Add(validator) };
        }

        node = node is null
            ? new(machine.KubeletAddress, config.Kubelet)
            : node with
            {
                Address = machine.KubeletAddress,
                Kubelet = config.Kubelet,
            };
        etcd.Data = etcd.Data with { Nodes = etcd.Data.Nodes.SetItem(config.Hostname, node with { Uuid = machine.Uuid }) };
        machine.HasRegistered = true;
        if (config.IsValidator && Pair is null && !node.IsCordoned && !etcd.Data.Releases.IsEmpty && machine.HasAllVolumes)
        {
            machine.ValidatorStarted ??= Clock.Elapsed;
        }
    }

    private static Manifest ValidatorOf(string node) =>
        Manifest.Read(
            JsonNode
                .Parse(
                    $$"""
                    {
                      "apiVersion": "apps/v1",
                      "kind": "StatefulSet",
                      "metadata": {
                        "namespace": "solana", "name": "validator-{{node}}", "labels": { "{{PolicyJson.ManagedBy}}": "slipway" }
                      },
                      "spec": { "replicas": 1, "template": { "spec": { "nodeSelector": { "kubernetes.io/hostname": "{{node}}" } } } }
                    }
                    """
                )!
                .AsObject()
        );
}
