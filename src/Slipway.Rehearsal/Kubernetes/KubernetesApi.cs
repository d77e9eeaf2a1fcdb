using System.Net;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Security;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes;

/// <summary>
/// An in-process Kubernetes API server with controllers and kubelets, served over real TLS. It supports enough for real helm and kubectl to
/// install, wait, inspect and delete. All persistent state is in <see cref="KubernetesApiOptions.Store"/>.
/// </summary>
public sealed class KubernetesApi : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping;
    private readonly ControlPlane _controlPlane;
    private readonly ApiListener _listener;
    private readonly ApiRouter _router;

    private KubernetesApi(ControlPlane controlPlane, ApiListener listener, ApiRouter router, CancellationTokenSource stopping)
    {
        _controlPlane = controlPlane;
        _listener = listener;
        _router = router;
        _stopping = stopping;
        _controlPlane.Nodes.ReadyChanged += (name, isReady) => NodeReadyChanged?.Invoke(name, isReady);
    }

    /// <summary>Raised on the controllers' thread when a node becomes Ready or stops being Ready.</summary>
    public event Action<string, bool>? NodeReadyChanged;

    public IPEndPoint EndPoint => _listener.EndPoint;

    /// <summary>The version served at /version.</summary>
    public ReleaseVersion Version
    {
        get => _router.Served;
        set => _router.Served = value;
    }

    /// <summary>Setting this to false closes all existing and new connections, and pauses the controllers and kubelets.</summary>
    public bool Available
    {
        get => _listener.Available;
        set
        {
            _listener.Available = value;
            _controlPlane.Queue.IsPaused = !value;
        }
    }

    internal Exception? ControllerFailure => _controlPlane.Queue.Failure;

    /// <exception cref="IOException">The address is in use.</exception>
    public static async Task<KubernetesApi> StartAsync(KubernetesApiOptions options, CancellationToken cancellationToken)
    {
        var store = options.Store;
        var time = options.Time;
        var stopping = new CancellationTokenSource();
        var addresses = new ServiceAddresses(store, options.ServiceCidr);
        var security = new PodSecurity(store, options.PodSecurity);
        var writer = new ObjectWriter(store, time, new ObjectAdmission(time, addresses, security));
        var deleter = new ObjectDeleter(store, time);
        var controlPlane = new ControlPlane(options, writer, deleter, addresses, security);
        var router = new ApiRouter(
            store,
            new ReadEndpoint(store, time, controlPlane.Leases.Listed),
            new WriteEndpoint(store, writer, deleter),
            new WatchEndpoint(store, time, options.WireTime),
            new PodEndpoint(store, options.Containers),
            stopping.Token
        )
        {
            Served = options.Version,
        };
        try
        {
            var listener = await ApiListener.StartAsync(
                options.Listen,
                options.ServerCertificate,
                options.ClientCa,
                router.HandleAsync,
                options.Sockets,
                cancellationToken
            );
            return new KubernetesApi(controlPlane, listener, router, stopping);
        }
        catch
        {
            controlPlane.Dispose();
            stopping.Dispose();
            throw;
        }
    }

    /// <summary>Registers a kubelet. Its Node is NotReady until a CNI runs on it. Registering again updates labels and taints.</summary>
    public void RegisterNode(RehearsedKubelet kubelet) => _controlPlane.Nodes.Register(kubelet);

    /// <summary>Marks a machine as off or rebooting. After 50 s without heartbeats, its Ready condition becomes Unknown.</summary>
    public void SetNodeDown(string name) => _controlPlane.Nodes.SetDown(name);

    /// <summary>
    /// Marks a machine as booted and restarts its pods. Its Node is Ready immediately if its CNI config has survived the reboot.
    /// </summary>
    public void SetNodeUp(string name) => _controlPlane.Nodes.SetUp(name);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _controlPlane.Dispose();
        await _listener.DisposeAsync();
        _stopping.Dispose();
    }
}
