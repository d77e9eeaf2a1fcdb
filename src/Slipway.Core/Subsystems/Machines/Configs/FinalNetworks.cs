using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Reads each node's network from its patched config. This runs before rendering, because each node's firewall and filter list the
/// addresses of all nodes. It needs no secrets, and neither validates nor writes a config.
/// </summary>
internal sealed class FinalNetworks
{
    private readonly Dictionary<(NodeRole, ReleaseVersion), ReadConfig> _generated = [];

    private readonly Dictionary<PatchSource, bool> _mayChange = new(ReferenceEqualityComparer.Instance);

    /// <summary>Placeholder secrets for configs that are never sent.</summary>
    public static SecretsBundle NoSecrets { get; } = Placeholders(new Sensitive("none"));

    /// <summary>
    /// Reads the node's network. If the patches cannot be applied, adds their errors to the findings and returns the network that the spec
    /// declares.
    /// </summary>
    public NodeNetwork Read(RenderRequest request, List<Diagnostic> findings)
    {
        var declared = request.Spec.NetworkOf(request.Node with { FinalNetwork = null });
        if (request.ReadBase is null && !request.Patches.Any(MayChange))
        {
            return declared;
        }

        var own = new List<Diagnostic>();
        var documents = Patch(request, own);
        var errors = own.FindAll(finding => finding.Severity == Severity.Error);
        findings.AddRange(errors);
        return errors.Count > 0 ? declared : NodeNetworkReader.Read(documents, request.Node.Address);
    }

    /// <summary>Returns the node's patched config, with placeholders for its secrets.</summary>
    public IReadOnlyList<ConfigDocument> Patch(RenderRequest request, List<Diagnostic> findings)
    {
        var read = request.ReadBase ?? Generated(request);
        return NodeRenderer.Patch(read, request, new SourceMap(read.Places), findings);
    }

    /// <summary>Reads Talos' firewall from the node's patched config. Returns null if the patches cannot be applied.</summary>
    /// <param name="findings">Receives only the findings of <see cref="FirewallRule"/>.</param>
    public FirewallChain? ReadFirewall(RenderRequest request, List<Diagnostic> findings)
    {
        var read = request.ReadBase ?? Generated(request);
        var own = read.Findings.ToList();
        var sources = new SourceMap(read.Places);
        var documents = NodeRenderer.Patch(read, request, sources, own);
        if (own.Exists(finding => finding.Severity == Severity.Error))
        {
            return null;
        }

        var config = new ValidationContext(request.SpecFile, documents, request.Spec.Talos, findings, sources);
        FirewallRule.Check(config, request);
        return FirewallRule.Read(config, request);
    }

    private bool MayChange(PatchSource patch) =>
        _mayChange.TryGetValue(patch, out var may) ? may : _mayChange[patch] = NodeNetworkReader.MayChange(patch.Text);

    /// <summary>
    /// Returns the cached base config for the node's role. It is not marked as generated, so that patches are applied to a copy, as with a
    /// user's base config.
    /// </summary>
    private ReadConfig Generated(RenderRequest request)
    {
        var key = (request.Node.Role, request.Spec.Talos);
        return _generated.TryGetValue(key, out var read)
            ? read
            : _generated[key] = new ReadConfig(new PatchSource("generated", ConfigGenerator.Generate(NodeRenderer.Generation(request))));
    }

    private static SecretsBundle Placeholders(Sensitive none)
    {
        var pair = new PemPair(none.Reveal(), none);
        return new SecretsBundle
        {
            ClusterId = none.Reveal(),
            ClusterSecret = none,
            BootstrapToken = none,
            SecretboxEncryptionSecret = none,
            TrustdToken = none,
            Etcd = pair,
            Kubernetes = pair,
            KubernetesAggregator = pair,
            KubernetesServiceAccountKey = none,
            Os = pair,
        };
    }
}
