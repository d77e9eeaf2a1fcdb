using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Secrets;

namespace Slipway.Core.Planning;

/// <summary>The spec with everything that follows from it worked out: what the planner compares with what is observed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DesiredState
{
    /// <summary>
    /// The whole spec, including nodes that are down or <see cref="LeftOut"/>. It says what belongs to the cluster. To contact, change or
    /// wait for nodes, use <see cref="ActiveNodes"/>.
    /// </summary>
    public required ClusterSpec Spec { get; init; }

    /// <summary>cluster.yaml as it was read; null for a spec that came from no file.</summary>
    internal Sensitive? Text { get; init; }

    /// <summary>
    /// Targets that a run may change: a command that brings back one node changes no other. Null for a run that may change everything.
    /// </summary>
    public IReadOnlySet<string>? Scope { get; init; }

    /// <summary>The steps allowed in the run's <see cref="Scope"/>, if restricted: which phase may change which target.</summary>
    public IReadOnlySet<(string Phase, string Target)>? Steps { get; init; }

    /// <summary>Nodes that the run skips: unreachable or wiped nodes, and most nodes outside its scope.</summary>
    public IReadOnlyList<NodeSpec> LeftOut { get; init; } = [];

    /// <summary>The nodes that the run works with: all that are not <see cref="LeftOut"/>, in the order of the spec.</summary>
    internal IReadOnlyList<NodeSpec> ActiveNodes =>
        LeftOut.Count == 0 ? Spec.Nodes : [.. Spec.Nodes.ExceptBy(LeftOut.Select(node => node.Name), node => node.Name)];

    internal IEnumerable<NodeSpec> ActiveControlPlanes => ActiveNodes.Where(node => node.Role == NodeRole.ControlPlane);

    internal IEnumerable<NodeSpec> ActiveWorkers => ActiveNodes.Where(node => node.Role == NodeRole.Worker);

    /// <summary>The run treats these nodes like those outside its <see cref="Scope"/>; null when nothing has to wait.</summary>
    internal Deferral? Deferral { get; init; }

    /// <summary>The operator accepts that pods lose their network while Cilium's routing, NAT or IPAM changes.</summary>
    public bool AllowsPodNetworkOutage { get; init; }

    /// <summary>True if the run itself restarts the agents that 'slipway policy audit' has switched.</summary>
    internal bool EndsAuditSwitch { get; init; }

    /// <summary>The machine config of each node by its name.</summary>
    public required IReadOnlyDictionary<string, Sensitive> Configs { get; init; }

    /// <summary>Values of the Cilium release.</summary>
    public required JsonObject CiliumValues { get; init; }

    /// <summary>Errors in the spec that stop only the change that they concern. Other commands warn of them, and go on.</summary>
    internal IReadOnlyList<Diagnostic> Faults { get; init; } = [];

    /// <summary>Namespaces and policies, in the order in which they are applied.</summary>
    public required IReadOnlyList<Manifest> Policies { get; init; }

    /// <summary>In a rollback: the validators' StatefulSets as they were, in the place of those that follow from the spec.</summary>
    internal IReadOnlyList<Manifest>? FormerValidators { get; init; }

    /// <summary>An operator gave these identities to this command, by the names of their validators.</summary>
    internal IReadOnlyDictionary<string, Keypair> Keypairs { get; init; } = ReadOnlyDictionary<string, Keypair>.Empty;

    /// <summary>The Talos API CA certificate as PEM: by it a node of this cluster is known.</summary>
    public required string TalosCa { get; init; }

    /// <summary>A talosconfig for the operator, to be written beside the kubeconfig.</summary>
    public required Sensitive Talosconfig { get; init; }

    /// <summary>An administrator's way to the Kubernetes API, made for this process: no file and no node has to hand one out.</summary>
    public required KubernetesAccess Kubernetes { get; init; }

    /// <summary>Absolute path of secrets.yaml.</summary>
    public required string SecretsPath { get; init; }

    /// <summary>Its content, made for this run when the file is not there yet.</summary>
    public required Sensitive SecretsYaml { get; init; }

    /// <summary>Whether the secrets or a patch came from SOPS or through a pipe. No file may then hold a config in plain text.</summary>
    internal bool HasEncryptedFiles { get; init; }

    internal SecretsBundle ReadSecrets() => Secrets.SecretsYaml.Read(SecretsPath, SecretsYaml.Reveal()).Bundle!;

    /// <summary>Returns a copy that skips these nodes too. They stay in <see cref="Spec"/>.</summary>
    internal DesiredState Without(IReadOnlyList<NodeSpec> nodes) => this with { LeftOut = [.. LeftOut, .. nodes] };

    /// <summary>Returns a copy that allows only these steps, with their targets as its scope.</summary>
    internal DesiredState LimitTo(IReadOnlySet<(string Phase, string Target)> steps) =>
        this with
        {
            // A node whose firewall is only opened gets nothing else from the spec.
            Scope = steps.Where(step => step.Phase != PhaseIds.Firewalls).Select(step => step.Target).ToHashSet(),
            Steps = steps,
        };

    /// <summary>Returns a copy in which this node replaces the spec's node of the same name.</summary>
    internal DesiredState WithNode(NodeSpec node) =>
        this with
        {
            Spec = Spec with { Nodes = [.. Spec.Nodes.Select(other => other.Name == node.Name ? node : other)] },
        };

    /// <summary>One broken worker keeps nobody from bringing back another.</summary>
    internal DesiredState WithoutWorkersOutOfScope() => Without([.. ActiveWorkers.Where(worker => !Concerns(worker.Name))]);

    public bool Concerns(string target) => Scope?.Contains(target) != false && Deferral?.Nodes.Contains(target) != true;

    /// <summary>True when the phase may change the target.</summary>
    internal bool Allows(string phase, string target) => Scope?.Contains(target) != false && Deferral?.Holds(phase, target) != true;

    /// <summary>Policies that a run applies, and so waits for.</summary>
    public IEnumerable<Manifest> PoliciesInScope => Policies.Where(manifest => Concerns(manifest.Id.ToString()));

    /// <summary>Nodes that a run answers for in the end.</summary>
    public IReadOnlyList<NodeSpec> NodesInScope => [.. ActiveNodes.Where(node => Concerns(node.Name))];
}
