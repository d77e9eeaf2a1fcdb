using System.Collections.Immutable;
using Slipway.Core.Spec;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>A node of the spec. Every worker is a validator.</summary>
/// <param name="Uuid">Null in a spec that does not identify the machine.</param>
/// <param name="Install">Serial number of the disk for Talos.</param>
/// <param name="Ledger">Serial number of the data disk; null for none.</param>
internal sealed record Entry(string Name, bool IsControlPlane, string Address, string? Uuid, string Install, string? Ledger)
{
    /// <summary>Of the machine in maintenance mode; null for a spec without it.</summary>
    public string? Fingerprint { get; init; }

    public static Entry For(string name, Machine machine, bool identifies) =>
        new(
            name,
            name.StartsWith("cp", StringComparison.Ordinal),
            machine.Address,
            identifies ? machine.Uuid : null,
            machine.Disks[0].Serial,
            name.StartsWith('w') ? machine.Disks[1].Serial : null
        );

    public override string ToString() =>
        $"- name: {Name}\n  address: {Address}\n  role: {(IsControlPlane ? "controlplane" : "worker\n  profile: agave")}\n"
        + (Uuid is null ? "" : $"  identity: {{uuid: {Uuid}}}\n")
        + (Fingerprint is null ? "" : $"  maintenanceFingerprint: '{Fingerprint}'\n")
        + $"  install: {{serial: {Install}}}\n"
        + (Ledger is null ? "" : $"  disks: {{ledger: {{serial: {Ledger}}}}}\n");
}

/// <summary>cluster.yaml, as far as the operator edits it. Each number is another value of its setting.</summary>
internal sealed partial record EditableSpec(ImmutableList<Entry> Nodes)
{
    public const string WatchesKey = "fs.inotify.max_user_watches";

    /// <summary>A sysctl that both the workers' profile and their patch set.</summary>
    public const string BufferKey = "net.core.rmem_max";

    /// <summary>The patch's value.</summary>
    public const int Buffer = 268_435_456;

    /// <summary>A file with more documents than Slipway reads from a node.</summary>
    public const string HugePatch = "huge.yaml";

    /// <summary>Time from the start of a seed.</summary>
    public static TimeSpan WindowOpens { get; } = TimeSpan.FromMinutes(20);

    /// <summary>The host of the Kubernetes endpoint.</summary>
    public string Endpoint { get; init; } = Site.LoadBalancer;

    /// <summary>URLs, separated by commas.</summary>
    public string PreviousEndpoints { get; init; } = "";

    public int TalosMinor { get; init; } = 13;

    public int TalosPatch { get; init; }

    public int KubernetesMinor { get; init; } = 33;

    public int KubernetesPatch { get; init; }

    /// <summary>True if a patch gives the API server <see cref="Config.RemovedGate"/>.</summary>
    public bool HasFeatureGate { get; init; }

    /// <summary>True if Talos' firewall blocks by default on all nodes. Otherwise, it closes only the internal ports.</summary>
    public bool HasFirewall { get; init; }

    /// <summary>A sysctl, which changes while the node runs.</summary>
    public int OfWorkers { get; init; }

    /// <inheritdoc cref="OfWorkers"/>
    public int OfControlPlanes { get; init; }

    /// <summary>A variable, which takes a reboot.</summary>
    public int AtBoot { get; init; }

    /// <summary>Added to the workers' variable, so that they alone need a reboot.</summary>
    public int AtBootOfWorkers { get; init; }

    /// <summary>The minor version of etcd 3 that a patch names; null for Talos' own.</summary>
    public int? Etcd { get; init; }

    /// <summary>A limit of the workers, which their validators need; 0 for a spec without it.</summary>
    public int Watches { get; init; }

    /// <summary>False for the spec from before the workers had a profile.</summary>
    public bool HasValidators { get; init; } = true;

    /// <summary>The last byte of a name server's address; 0 for none. An odd one stands for a network that cuts the node off.</summary>
    public int Resolver { get; init; }

    public bool HasHugePatch { get; init; }

    /// <summary>Of the daemon; null for a spec without one.</summary>
    public string? Policy { get; init; }

    /// <summary>The patch release of the validator that w1 and w2 run; null for a spec without validators.</summary>
    public int? Client { get; init; }

    /// <summary>The CPUs of a second container in the validator's pod; 0 for a pod without one.</summary>
    public int SidecarCpus { get; init; }

    public string? Failover { get; init; }

    public bool HasWindow { get; init; }

    public string Talos => $"v1.{TalosMinor}.{TalosPatch}";

    public string Text =>
        $$"""
            name: lab
            endpoint: https://{{Endpoint}}:6443
            {{(PreviousEndpoints.Length == 0 ? "" : $"previousEndpoints: [{PreviousEndpoints}]")}}
            talos: {version: {{Talos}}{{ImageKeys}}}
            {{Profiles}}
            kubernetes: {version: v1.{{KubernetesMinor}}.{{KubernetesPatch}}}
            network: {operatorCIDRs: [198.51.100.0/24], mtu: 1500}
            cilium: {version: 1.18.4, masquerade: ebpf}
            policies: {gossip: 8000-8030{{(HasFirewall ? ", hostFirewall: true" : "")}} }{{Validators}}
            {{(Policy is null ? "" : $"daemon: {{policy: {Policy}}}")}}
            {{(HasWindow ? "maintenanceWindows: [Mon 08:20-23:00 UTC]" : "")}}
            patches:
              all: [{{ResolverPatch}}]
              controlPlane:
              - machine: {env: {SETTING: {{GetVariable(isControlPlane: true)}} } }
              - machine: {sysctls: {vm.swappiness: "{{OfControlPlanes}}"} }
              {{(Etcd is null ? "" : $"- cluster: {{etcd: {{image: 'registry.k8s.io/etcd:v3.{Etcd}.0'}} }}")}}
              {{(HasFeatureGate ? $"- cluster: {{apiServer: {{extraArgs: {{feature-gates: {Config.RemovedGate}=true}} }} }}" : "")}}
              worker:
              - machine: {env: {SETTING: {{GetVariable(isControlPlane: false)}} } }
              - machine: {sysctls: {vm.swappiness: "{{OfWorkers}}", {{BufferKey}}: "{{Buffer}}"{{WatchesEntry}} } }
              {{(HasHugePatch ? $"- {HugePatch}" : "")}}
            nodes:
            {{string.Concat(Nodes).Replace("  profile: agave\n", HasValidators ? "  profile: agave\n" : "", StringComparison.Ordinal)}}
            """;

    private string Validators =>
        Client is null
            ? ""
            : $"\nvalidators:\n- {{name: main, image: 'registry.example/agave:v4.5.{Client}', cluster: mainnet, nodes: [w1, w2],"
                + $" voteAccount: {PairPods.VoteAccount}{(Failover is null ? "" : $", failover: {Failover}")}{Sidecar}}}";

    private string Sidecar =>
        SidecarCpus == 0
            ? ""
            : ", patch: {spec: {containers: [{name: sidecar, image: 'registry.example/sidecar:1',"
                + $$""" resources: {limits: {cpu: {{SidecarCpus}}, memory: 1Gi} } }]} }""";

    private string ResolverPatch =>
        Resolver == 0 ? "" : $"{{apiVersion: v1alpha1, kind: ResolverConfig, nameservers: [{{address: 203.0.113.{Resolver}}}]}}";

    private string WatchesEntry => Watches == 0 ? "" : $", {WatchesKey}: \"{Watches}\"";

    public string GetVariable(bool isControlPlane) => $"v{AtBoot + (isControlPlane ? 0 : AtBootOfWorkers)}";

    /// <summary>All that the cluster gets from it.</summary>
    public string Describe() =>
        $"{Talos}, Kubernetes .{KubernetesPatch}, sysctls {OfControlPlanes} and {OfWorkers}, "
        + $"variables {GetVariable(isControlPlane: true)} and {GetVariable(isControlPlane: false)}, {Nodes.Count} nodes"
        + $"{(Watches == 0 ? "" : $", limit {Watches}")}{(HasValidators ? "" : ", no validators")}";

    /// <summary>Returns the spec with the first node as its endpoint, as 'slipway init' writes it.</summary>
    public EditableSpec WithFirstNodeAsEndpoint() => this with { Endpoint = Nodes[0].Address };

    /// <summary>Returns the spec with corrected addresses. The endpoint follows its node, as it must not be a worker's address.</summary>
    public EditableSpec WithAddresses(ImmutableList<Entry> corrected)
    {
        var owner = Nodes.FindIndex(node => node.Address == Endpoint);
        return this with { Nodes = corrected, Endpoint = owner < 0 ? Endpoint : corrected[owner].Address };
    }

    /// <summary>Returns the spec with the edits that Slipway made in its file.</summary>
    public EditableSpec WithEdits(ClusterSpec edited) =>
        this with
        {
            Endpoint = edited.Endpoint.Host,
            PreviousEndpoints = string.Join(", ", edited.PreviousEndpoints),
            Nodes = [.. edited.Nodes.Select(ToEntry)],
        };

    private Entry ToEntry(NodeSpec node) =>
        new(
            node.Name,
            node.Role == NodeRole.ControlPlane,
            node.Address,
            node.Identity.Uuid,
            node.Install.Serial!,
            node.Disks.GetValueOrDefault("ledger")?.Serial
        )
        {
            // Only a spec that had fingerprints keeps the one that 'node replace' writes.
            Fingerprint = Nodes.Exists(former => former.Fingerprint is not null) ? node.MaintenanceFingerprint : null,
        };
}
