using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Talos.Pki;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// Connects the simulated Kubernetes API server to the Talos side of a rehearsal. Calls run in order, on a background thread.
/// </summary>
/// <param name="containers">Creates the simulated containers for the cluster's object store.</param>
/// <param name="endpoint">
/// The cluster's API endpoint. It responds only if it is a virtual IP that a node holds, or after <see cref="StartLoadBalancer"/>.
/// </param>
/// <param name="machines">The addresses of all machines. One certificate covers every control plane, including those added later.</param>
/// <param name="admits">See <see cref="ApiSockets.Admits"/>.</param>
internal sealed class ServedKubernetes(
    VirtualClock clock,
    ReleaseVersion version,
    IPEndPoint endpoint,
    IEnumerable<IPAddress> machines,
    LedgerState ledger,
    Func<KubernetesStore, IContainers> containers,
    Func<string, IPAddress, bool> admits
) : IRehearsedKubernetes, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly KubernetesStore _store = new();
    private readonly ApiSockets _sockets = new() { Admits = admits };
    private Task _orders = Task.CompletedTask;
    private KubernetesApi? _api;
    private byte[] _newborn = [];
    private bool _hasLoadBalancer;
    private bool _stopped;
    private volatile bool _isDown;

    public event Action<string, bool>? NodeReadyChanged;

    /// <summary>The first error that prevented serving the API; null if there is none.</summary>
    public Exception? Failure { get; private set; }

    public IEnumerable<JsonObject> Pods => _store.List(BuiltInResources.Pods).Items.Select(pod => pod.Json);

    /// <summary>
    /// Starts the simulated load balancer. Like a real load balancer, it accepts connections before any API server is running.
    /// </summary>
    public void StartLoadBalancer()
    {
        _hasLoadBalancer = true;
        _sockets.Listen(new Dictionary<IPEndPoint, string?> { [endpoint] = null });
    }

    public void Start(KubernetesBootstrap birth) =>
        Order(async () =>
        {
            _store.Changed += RecordBrokenBudget;
            using var certificate = ServerCertificate(birth);
            using var ca = CertificatePem.Read(birth.Ca.Certificate, "the Kubernetes CA");
            var api = await KubernetesApi.StartAsync(
                new KubernetesApiOptions
                {
                    Listen = endpoint,
                    Sockets = _sockets,
                    ServerCertificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null),
                    ClientCa = X509CertificateLoader.LoadCertificate(ca.RawData),
                    Time = clock,
                    Version = version,
                    Store = _store,
                    Containers = containers(_store),
                    PodCidr = Network(birth.PodCidr, "10.244.0.0/16"),
                    ServiceCidr = Network(birth.ServiceCidr, "10.96.0.0/12"),
                    PodSecurity = birth.PodSecurity,
                    NetworkDaemonSets = birth.NetworkDaemonSets,
                    Manifests = birth.Manifests,
                },
                CancellationToken.None
            );
            // The API stays unavailable until the cluster calls SetAvailable.
            api.Available = false;
            api.NodeReadyChanged += (node, ready) => NodeReadyChanged?.Invoke(node, ready);
            _api = api;
            _newborn = _store.Export();
        });

    public void SetVersion(ReleaseVersion served) => Order(() => _api?.Version = served);

    public void Register(RehearsedKubelet kubelet) => Order(() => _api?.RegisterNode(kubelet));

    public void SetUp(string node, bool up) => Order(up ? () => _api?.SetNodeUp(node) : () => _api?.SetNodeDown(node));

    public void SetAvailable(bool available)
    {
        // Start an outage immediately instead of only queuing it. Otherwise the API could still respond after a power cut.
        _isDown = !available;
        if (_isDown)
        {
            _api?.Available = false;
        }

        Order(() => _api?.Available = available && !_isDown);
    }

    public void SetAddresses(IReadOnlyDictionary<IPEndPoint, string?> servers) =>
        Order(() =>
        {
            // A rehearsal listens only on loopback, whatever addresses a config contains.
            var local = servers.Where(pair => IPAddress.IsLoopback(pair.Key.Address)).ToDictionary();
            if (_hasLoadBalancer)
            {
                local[endpoint] = "load balancer";
            }

            _sockets.Listen(local);
        });

    public byte[] Snapshot() => _store.Export();

    public void Restore(byte[]? content) => Order(() => _store.Import(content ?? _newborn));

    public async ValueTask DisposeAsync()
    {
        Task last;
        lock (_gate)
        {
            _stopped = true;
            last = _orders;
        }

        await last;
        if (_api is not null)
        {
            await _api.DisposeAsync();
        }

        await _sockets.DisposeAsync();
    }

    /// <summary>Queues background work. The virtual clock pauses until the work finishes, so it takes no simulated time.</summary>
    private void Order(Func<Task> order)
    {
        lock (_gate)
        {
            if (!_stopped)
            {
                _orders = CarryOut(_orders, order, clock.Busy());
            }
        }
    }

    private void Order(Action order) =>
        Order(() =>
        {
            order();
            return Task.CompletedTask;
        });

    private async Task CarryOut(Task before, Func<Task> order, IDisposable busy)
    {
        using (busy)
        {
            await before;
            await Task.Yield();
            try
            {
                await order();
            }
            catch (Exception error) when (error is IOException or SocketException or InvalidOperationException or SlipwayException)
            {
                Failure ??= error;
            }
        }
    }

    private void RecordBrokenBudget(StoreEvent change)
    {
        if (
            change.StorageKey == BuiltInResources.PodDisruptionBudgets.StorageKey
            && change.Change != StoreChange.Deleted
            && change.Object.Json.Number("status", "currentHealthy") is { } healthy
            && change.Object.Json.Number("status", "desiredHealthy") is { } desired
            && healthy < desired
        )
        {
            ledger.Write($"{change.Object.Namespace}/{change.Object.Name}", LedgerKind.BudgetBroken, $"{healthy} of {desired}");
        }
    }

    private static IPNetwork Network(string? text, string otherwise) =>
        IPNetwork.TryParse(text, out var network) ? network : IPNetwork.Parse(otherwise);

    private X509Certificate2 ServerCertificate(KubernetesBootstrap birth)
    {
        string[] all =
        [
            birth.Endpoint.Host,
            endpoint.Address.ToString(),
            "localhost",
            "127.0.0.1",
            "10.96.0.1",
            "kubernetes",
            "kubernetes.default.svc",
            .. birth.Names,
            .. machines.Select(address => $"{address}"),
        ];
        // The certificate is backdated and long-lived, because helm and kubectl use the real clock while Slipway uses the virtual clock.
        var pair = ServerCertificates.Issue(
            birth.Ca,
            [.. all.Select(name => IPAddress.TryParse(name, out var address) ? address : null).OfType<IPAddress>().Distinct()],
            [.. all.Where(name => !IPAddress.TryParse(name, out _)).Distinct()],
            clock.Start - TimeSpan.FromHours(1),
            TimeSpan.FromDays(365),
            KeyAlgorithm.EcdsaP256
        );
        return X509Certificate2.CreateFromPem(pair.Certificate, pair.Key!.Reveal());
    }
}
