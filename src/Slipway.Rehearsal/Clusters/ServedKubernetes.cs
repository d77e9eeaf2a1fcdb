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
/// The served Kubernetes API as the Talos half sees it. Orders are carried out one after the other, off the caller's thread.
/// </summary>
/// <param name="containers">Supplies the containers of a cluster with this store.</param>
/// <param name="endpoint">The rehearsal's endpoint. Only a virtual IP or <see cref="StartLoadBalancer"/> makes it answer.</param>
/// <param name="machines">The addresses of all machines. One certificate serves every control plane, also a later one.</param>
internal sealed class ServedKubernetes(
    VirtualClock clock,
    ReleaseVersion version,
    IPEndPoint endpoint,
    IEnumerable<IPAddress> machines,
    LedgerState ledger,
    Func<KubernetesStore, IContainers> containers
) : IRehearsedKubernetes, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly KubernetesStore _store = new();
    private readonly ApiSockets _sockets = new();
    private Task _orders = Task.CompletedTask;
    private KubernetesApi? _api;
    private byte[] _newborn = [];
    private bool _hasLoadBalancer;
    private bool _stopped;

    public event Action<string, bool>? NodeReadyChanged;

    /// <summary>Why the API could not be served; null as long as all is well.</summary>
    public Exception? Failure { get; private set; }

    public IEnumerable<JsonObject> Pods => _store.List(BuiltInResources.Pods).Items.Select(pod => pod.Json);

    /// <summary>Like a real one, it accepts connections before there is an API server behind it.</summary>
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
            // It answers once its cluster says so.
            api.Available = false;
            api.NodeReadyChanged += (node, ready) => NodeReadyChanged?.Invoke(node, ready);
            _api = api;
            _newborn = _store.Export();
        });

    public void SetVersion(ReleaseVersion served) => Order(() => _api?.Version = served);

    public void Register(RehearsedKubelet kubelet) => Order(() => _api?.RegisterNode(kubelet));

    public void SetUp(string node, bool up) => Order(up ? () => _api?.SetNodeUp(node) : () => _api?.SetNodeDown(node));

    public void SetAvailable(bool available) => Order(() => _api?.Available = available);

    public void SetAddresses(IReadOnlyDictionary<IPEndPoint, string?> servers) =>
        Order(() =>
        {
            // A rehearsal opens no socket beyond loopback, whatever a config says.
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

    /// <summary>Time stands still until the order is carried out: it is work of this very instant.</summary>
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
        // From before the rehearsal's start and for long: helm and kubectl go by the real clock, Slipway by the virtual one.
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
