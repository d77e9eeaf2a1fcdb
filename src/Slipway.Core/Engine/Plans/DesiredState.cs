using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Secrets;

namespace Slipway.Core.Planning;

/// <summary>
/// The spec and everything derived from it, such as machine configs and policies. The planner compares it with the observed state.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DesiredState
{
    /// <summary>
    /// The whole spec, which defines what belongs to the cluster. It includes nodes that are down or <see cref="LeftOut"/>. A run contacts,
    /// changes and waits for only the nodes that are not left out.
    /// </summary>
    public required ClusterSpec Spec { get; init; }

    /// <summary>The original text of cluster.yaml; null if the spec was not read from a file.</summary>
    internal Sensitive? Text { get; init; }

    /// <summary>
    /// The targets that the run may change, such as the single node that a command repairs. Null if the run may change everything.
    /// </summary>
    public IReadOnlySet<string>? Scope { get; init; }

    /// <summary>Further restricts the run's <see cref="Scope"/> to these pairs of phase and target; null for no restriction.</summary>
    public IReadOnlySet<(string Phase, string Target)>? Steps { get; init; }

    /// <summary>Nodes that the run skips: unreachable or wiped nodes, and most nodes outside its scope.</summary>
    public IReadOnlyList<NodeSpec> LeftOut { get; init; } = [];

    /// <summary>The nodes that the run works with: all that are not <see cref="LeftOut"/>, in the order of the spec.</summary>
    internal IReadOnlyList<NodeSpec> ActiveNodes =>
        LeftOut.Count == 0 ? Spec.Nodes : [.. Spec.Nodes.ExceptBy(LeftOut.Select(node => node.Name), node => node.Name)];

    internal IEnumerable<NodeSpec> ActiveControlPlanes => ActiveNodes.Where(node => node.Role == NodeRole.ControlPlane);

    internal IEnumerable<NodeSpec> ActiveWorkers => ActiveNodes.Where(node => node.Role == NodeRole.Worker);

    /// <summary>
    /// The nodes whose changes are deferred, which the run treats like nodes outside its <see cref="Scope"/>; null if there are none.
    /// </summary>
    internal Deferral? Deferral { get; init; }

    /// <summary>
    /// The addresses of the machines that this run takes out of the cluster, as CIDRs. The firewalls stop admitting them.
    /// </summary>
    internal IReadOnlyList<string> DepartedAddresses { get; init; } = [];

    /// <summary>The operator accepts that pods lose their network while Cilium's routing, NAT or IPAM changes.</summary>
    public bool AllowsPodNetworkOutage { get; init; }

    /// <summary>The machine config of each node by its name.</summary>
    public required IReadOnlyDictionary<string, Sensitive> Configs { get; init; }

    /// <summary>Values of the Cilium release.</summary>
    public required JsonObject CiliumValues { get; init; }

    /// <summary>
    /// Errors in the spec that block only the changes that they affect. Commands that make no such change print them as warnings and
    /// continue.
    /// </summary>
    internal IReadOnlyList<Diagnostic> Faults { get; init; } = [];

    /// <summary>The credentials that cluster.yaml has in plain text.</summary>
    internal IReadOnlyList<SpecCredential> Credentials { get; init; } = [];

    /// <summary>Namespaces and policies, in the order in which they are applied.</summary>
    public required IReadOnlyList<Manifest> Policies { get; init; }

    /// <summary>In a rollback, the validators' previous StatefulSets, which replace those rendered from the spec.</summary>
    internal IReadOnlyList<Manifest>? FormerValidators { get; init; }

    /// <summary>The identity keypairs that the operator passed to this command, keyed by validator name.</summary>
    internal IReadOnlyDictionary<string, Keypair> Keypairs { get; init; } = ReadOnlyDictionary<string, Keypair>.Empty;

    /// <summary>The Talos API CA certificate in PEM format, which authenticates the nodes of this cluster.</summary>
    public required string TalosCa { get; init; }

    /// <summary>A talosconfig for the operator, to be written beside the kubeconfig.</summary>
    public required Sensitive Talosconfig { get; init; }

    /// <summary>
    /// Administrator credentials for the Kubernetes API. They are generated for this process, so they need not be read from a file or a
    /// node.
    /// </summary>
    public required KubernetesAccess Kubernetes { get; init; }

    /// <summary>Absolute path of secrets.yaml.</summary>
    public required string SecretsPath { get; init; }

    /// <summary>The content of secrets.yaml, generated for this run if the file does not exist yet.</summary>
    public required Sensitive SecretsYaml { get; init; }

    /// <summary>Whether the secrets or a patch came from SOPS or through a pipe. No file may then hold a config in plain text.</summary>
    internal bool HasEncryptedFiles { get; init; }

    internal SecretPlaces SecretPlaces { get; init; } = SecretPlaces.None;

    internal SecretsBundle ReadSecrets() => Secrets.SecretsYaml.Read(SecretsPath, SecretsYaml.Reveal()).Bundle!;

    /// <summary>Returns a copy that skips these nodes too. They stay in <see cref="Spec"/>.</summary>
    internal DesiredState Without(IReadOnlyList<NodeSpec> nodes) => this with { LeftOut = [.. LeftOut, .. nodes] };

    /// <summary>Returns a copy that allows only these steps, with their targets as its scope.</summary>
    internal DesiredState LimitTo(IReadOnlySet<(string Phase, string Target)> steps) =>
        this with
        {
            // A firewall step does not put its node in scope. A node that only needs its firewall opened therefore gets no other change.
            Scope = steps.Where(step => !PhaseIds.IsOfAddresses(step.Phase)).Select(step => step.Target).ToHashSet(),
            Steps = steps,
        };

    /// <summary>Returns a copy in which this node replaces the spec's node of the same name.</summary>
    internal DesiredState WithNode(NodeSpec node) =>
        this with
        {
            Spec = Spec with { Nodes = [.. Spec.Nodes.Select(other => other.Name == node.Name ? node : other)] },
        };

    /// <summary>
    /// Returns a copy that skips the workers outside the scope, so that one broken worker does not block the recovery of another.
    /// </summary>
    internal DesiredState WithoutWorkersOutOfScope() => Without([.. ActiveWorkers.Where(worker => !Concerns(worker.Name))]);

    public bool Concerns(string target) => Scope?.Contains(target) != false && Deferral?.Nodes.Contains(target) != true;

    /// <summary>The nodes to which the run is limited; empty for a run on the whole cluster.</summary>
    internal IReadOnlyList<string> SelectedNodes => [.. Scope?.Intersect(Configs.Keys) ?? []];

    /// <summary>True when the phase may change the target.</summary>
    internal bool Allows(string phase, string target) => Scope?.Contains(target) != false && Deferral?.Holds(phase, target) != true;

    /// <summary>The policies that the run applies and waits for.</summary>
    public IEnumerable<Manifest> PoliciesInScope => Policies.Where(manifest => Concerns(manifest.Id.ToString()));

    /// <summary>The active nodes in the run's scope, which must match the spec when the run ends.</summary>
    public IReadOnlyList<NodeSpec> NodesInScope => [.. ActiveNodes.Where(node => Concerns(node.Name))];
}
