using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Secrets;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Issues a node's server certificate and selects the client certificates that it trusts. The certificate is created on the first
/// connection after each API restart. Maintenance mode uses a temporary CA; a configured node uses the CA from its config.
/// </summary>
internal sealed class NodeCertificates(RehearsedNode node)
{
    /// <summary>The age at which a certificate is renewed. Talos renews at half of the 24-hour lifetime.</summary>
    private static readonly TimeSpan s_renewAfter = TimeSpan.FromHours(12);

    private readonly Lock _gate = new();
    private BcTlsServerOptions? _current;
    private int _generation = -1;
    private (PemPair? Ca, int Generation) _issuer;
    private (string? Issuing, string? Accepted) _cas;
    private DateTimeOffset _made;
    private bool _renewedByFault;

    /// <summary>
    /// Returns the current TLS settings. Returns null if the API is down, or if the node is a worker and no control plane can sign its
    /// certificate.
    /// </summary>
    public (BcTlsServerOptions Options, int Generation, NodeApiMode Api)? Now()
    {
        int generation;
        NodeApiMode api;
        PemPair? ca;
        lock (node.Simulation.Gate)
        {
            // A worker keeps its certificate when the last control plane is wiped.
            ca = IssuingCa() ?? (_issuer.Generation == node.ApiGeneration ? _issuer.Ca : null);
            generation = node.ApiGeneration;
            api = node.Api;
            _issuer = (ca, node.ApiGeneration);
        }

        if (api == NodeApiMode.Away || (api == NodeApiMode.Cluster && ca?.Key is null))
        {
            return null;
        }

        lock (_gate)
        {
            var now = node.Simulation.Clock.GetUtcNow();
            // Measure a maintenance certificate's age by the clients' clock, so that a fingerprint stays valid for twelve hours of the
            // operator's time.
            var ageTime = api == NodeApiMode.Maintenance ? node.Simulation.ClientsClock?.GetUtcNow() ?? now : now;
            var faultRenewsKey =
                _current is not null && !_renewedByFault && node.Simulation.FaultOn(FaultKind.NewKey, node.Info.Name) is not null;
            var cas = api == NodeApiMode.Cluster ? (ca?.Certificate, node.Active?.AcceptedCas) : default;
            var isOutdated = _generation != generation || _cas != cas || ageTime - _made > s_renewAfter;
            if (_current is null || isOutdated || faultRenewsKey)
            {
                _renewedByFault |= faultRenewsKey;
                _current = Make(api, ca, now);
                _generation = generation;
                _made = ageTime;
                _cas = cas;
            }

            return (_current, generation, api);
        }
    }

    /// <summary>The current certificate's fingerprint, as on the console. Null outside maintenance.</summary>
    public string? MaintenanceFingerprint() =>
        Now() is { Api: NodeApiMode.Maintenance } current ? SpkiFingerprint.Compute(current.Options.Identity.Chain[0]) : null;

    /// <summary>
    /// Returns the CA with its key. A worker's config lacks the key, so a control plane's trustd signs the worker's certificate.
    /// </summary>
    private PemPair? IssuingCa() =>
        node.Active?.MachineCa is { Key: not null } own
            ? own
            : node.Cluster?.Discovered.Values.Select(other => other.Active?.MachineCa).FirstOrDefault(ca => ca?.Key is not null);

    private BcTlsServerOptions Make(NodeApiMode api, PemPair? ca, DateTimeOffset now)
    {
        // Backdate the certificate to before the rehearsal. Virtual time runs ahead, and a client on the real clock would reject it as not
        // yet valid.
        var from = node.Simulation.Clock.Start - TimeSpan.FromHours(1);
        var life = now - from + ServerCertificates.DefaultLifetime;
        var what = $"rehearsed node {node.Info.Name}";
        if (api == NodeApiMode.Maintenance)
        {
            return new() { Identity = TlsIdentity.FromPem(ServerCertificates.IssueForMaintenance(node.Info.Address, from, life), what) };
        }

        var wrong = node.Simulation.FaultOn(FaultKind.WrongCertificate, node.Info.Name) is not null;
        var issuer = wrong ? ServerCertificates.CreateNodeAuthority(from) : ca!;
        string[] names =
        [
            node.Hostname,
            "localhost",
            .. (node.Active?.CertificateNames ?? []).Where(name => !System.Net.IPAddress.TryParse(name, out _)),
        ];
        System.Net.IPAddress[] addresses =
        [
            node.Info.Address,
            .. (node.Active?.CertificateNames ?? [])
                .Select(name => System.Net.IPAddress.TryParse(name, out var address) ? address : null)
                .OfType<System.Net.IPAddress>(),
        ];
        var pair = ServerCertificates.Issue(issuer, addresses, names, from, life);
        return new BcTlsServerOptions
        {
            Identity = TlsIdentity.FromPem(pair, what),
            ClientTrust = new EitherClockTrust(node.Active!.AcceptedCas, node.Simulation),
        };
    }

    /// <summary>Accepts a certificate that is valid by the machines' clock or by the clients', which may be days behind.</summary>
    private sealed class EitherClockTrust(string ca, SimulationState simulation) : IPeerTrust
    {
        private readonly ClientCertificateTrust _byMachines = new(ca, simulation.Clock);

        public TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host)
        {
            var problem = _byMachines.FindProblem(chain, host);
            return problem is not null && simulation.ClientsClock is { } clock
                ? new ClientCertificateTrust(ca, clock).FindProblem(chain, host)
                : problem;
        }
    }
}
