using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Misfortunes.Simulation;

internal sealed record Member(ulong Id, string Hostname, Machine Machine);

/// <summary>One etcd cluster. A restore begins another.</summary>
internal sealed class Etcd(KubernetesData data)
{
    public List<Member> Members { get; } = [];

    public KubernetesData Data { get; set; } = data;

    /// <summary>The minor version of its data, which moves on once all members run a newer etcd.</summary>
    public int Version { get; set; }

    public IEnumerable<Member> Running => Members.Where(member => member.Machine.Runs && member.Machine.Etcd == this);

    public bool HasQuorum => Running.Count() > Members.Count / 2;
}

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
    private readonly List<Etcd> _clusters = [];

    private ulong _members;

    public SteppedClock Clock { get; } = new();

    public Reply Reply => field ??= new(Clock, seed);

    public List<Machine> Machines { get; } = [];

    public List<KubernetesData> Snapshots { get; } = [];

    /// <summary>Bad installer images, by their tag.</summary>
    public Dictionary<string, Flaw> Flaws { get; } = [];

    /// <summary>Null where each worker's operator runs a validator by a manifest.</summary>
    public PairPods? Pair { get; set; }

    /// <summary>Null while connections hold.</summary>
    public Cut? Cut { get; set; }

    /// <summary>Until this time the operator does not reach the Kubernetes API, although the nodes do.</summary>
    public TimeSpan ApiReturns { get; set; }

    /// <summary>The cluster behind the Kubernetes API; null while none has a quorum.</summary>
    public Etcd? Serving => _clusters.FindLast(etcd => etcd.HasQuorum);

    /// <param name="address">Null for one that no machine has had.</param>
    public Machine AddMachine(string talos, string? address = null)
    {
        var number = Machines.Count + 1;
        Machines.Add(new Machine(this, number, address ?? $"192.0.2.{number}", $"ghcr.io/siderolabs/installer:{talos}"));
        return Machines[^1];
    }

    public Machine? At(string address) => Machines.Find(machine => machine.Address == address && machine.Power != Power.Off);

    public Machine? Owning(string serial) => Machines.Find(machine => machine.FindDisk(serial) is not null);

    /// <summary>The machine whose kubelet keeps this Node ready.</summary>
    public Machine? Behind(string node) =>
        Machines.Find(machine => machine is { Runs: true, Reach: Reach.All } && machine.Active!.Hostname == node);

    public void StartEtcd(Machine first, KubernetesData data)
    {
        _clusters.Add(new Etcd(data));
        Join(_clusters[^1], first);
        Settle();
    }

    /// <summary>Call it after each change: members join, kubelets register, validators start.</summary>
    public void Settle()
    {
        if (Serving is { } etcd)
        {
            Settle(etcd);
        }

        Pair?.Settle();
    }

    private void Settle(Etcd etcd)
    {
        foreach (var machine in Machines.Where(machine => machine.Runs))
        {
            // etcd takes no member while one is away, nor a second one with the same peer URL.
            if (
                machine is { Active.IsControlPlane: true, Etcd: null, HasLeftEtcd: false }
                && etcd.Running.Count() == etcd.Members.Count
                && etcd.Members.TrueForAll(member => member.Machine.Address != machine.Address)
            )
            {
                Join(etcd, machine);
            }

            RunKubelet(etcd, machine, machine.Active!);
        }

        var oldest = etcd.Members.Min(member => member.Machine.Active?.FindEtcd(member.Machine.Slots.Running.Talos) ?? 0);
        etcd.Version = Math.Max(etcd.Version, oldest);
    }

    private void Join(Etcd etcd, Machine machine)
    {
        machine.Etcd = etcd;
        etcd.Members.Add(new Member(++_members, machine.Active!.Hostname, machine));
    }

    private void RunKubelet(Etcd etcd, Machine machine, Config config)
    {
        var node = etcd.Data.Nodes.GetValueOrDefault(config.Hostname);
        if (node is null && machine.HasRegistered)
        {
            return;
        }

        if (node is null && config.IsValidator && Pair is null)
        {
            // As its operator would.
            var validator = ValidatorOf(config.Hostname);
            etcd.Data = etcd.Data with { Objects = etcd.Data.Objects.RemoveAll(other => other.Id == validator.Id).Add(validator) };
        }

        node = node is null ? new(machine.Address, config.Kubelet) : node with { Address = machine.Address, Kubelet = config.Kubelet };
        etcd.Data = etcd.Data with { Nodes = etcd.Data.Nodes.SetItem(config.Hostname, node with { Uuid = machine.Uuid }) };
        machine.HasRegistered = true;
        if (config.IsValidator && Pair is null && !node.IsCordoned && !etcd.Data.Releases.IsEmpty)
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
