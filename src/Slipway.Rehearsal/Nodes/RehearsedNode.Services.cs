using Slipway.Core.Filter;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>Talos' own services.</content>
internal sealed partial class RehearsedNode
{
    private readonly SortedDictionary<string, ServiceState> _services = new(StringComparer.Ordinal);
    private string? _kubeletImage;

    /// <summary>The node's services, sorted by name.</summary>
    public IReadOnlyCollection<ServiceState> Services => _services.Values;

    private string[] RequiredServices =>
        IsControlPlane ? ["apid", "machined", "kubelet", "etcd", "trustd"] : ["apid", "machined", "kubelet"];

    /// <summary>Stops a service and starts it again some seconds later.</summary>
    public string RestartService(string id)
    {
        lock (_simulation.Gate)
        {
            var service = KnownService(id);
            if (id is not ("kubelet" or "cri" or "trustd") && !id.StartsWith("ext-", StringComparison.Ordinal))
            {
                throw new SimulatedRpcException(RefusalCode.Unknown, $"service \"{id}\" doesn't support restart operation via API");
            }

            Service(id, "Stopping", "Sending SIGTERM", null);
            if (id == "kubelet")
            {
                Cluster?.KubeletDown(this);
            }

            After(Takes(2, 5, "restart"), () =>
            {
                Service(id, "Running", "Started task " + id, service.Healthy is null ? null : true);
                if (id == "kubelet" && _active is { } config)
                {
                    Cluster?.KubeletUp(this, config);
                }
            });
            return $"Service \"{id}\" restarted";
        }
    }

    private void StartKubelet()
    {
        _kubeletImage = _active!.KubeletImage;
        if (Has(Misconfiguration.KubeletExits))
        {
            RunKubeletThatExits();
            return;
        }

        if (Has(Misconfiguration.KubeletRegistryAway))
        {
            Service("kubelet", "Preparing", "Running pre state", null);
            RetryPull(_kubeletImage ?? "ghcr.io/siderolabs/kubelet:latest", problem =>
                Service("kubelet", "Failed", $"Failed to run pre stage: {problem}", null)
            );
            return;
        }

        Up("kubelet");
        Write(LedgerKind.KubernetesPartStarted, $"kubelet {StaticPodSettings.VersionOf(_kubeletImage)}");
        Cluster!.KubeletUp(this, _active);
    }

    /// <summary>
    /// Simulates a crashing kubelet, which Talos restarts every five seconds indefinitely (system/runner/restart). From Talos 1.12, the
    /// message includes the last log line.
    /// </summary>
    private void RunKubeletThatExits()
    {
        Service("kubelet", "Running", "Started task kubelet (PID 2741) for container kubelet", false);
        var log = Traits.Version.IsAtLeast(1, 12) ? " (last log \"failed to run Kubelet: invalid configuration\")" : "";
        After(TimeSpan.FromSeconds(1), () =>
        {
            Service(
                "kubelet",
                "Waiting",
                $"Error running Containerd(kubelet), going to restart forever: task \"kubelet\" failed: exit code 1{log}",
                false
            );
            After(TimeSpan.FromSeconds(5), StartKubelet);
        });
    }

    /// <summary>
    /// Restarts the kubelet, but no pods, if its image changed. An image that was not pre-pulled keeps the kubelet down long enough for the
    /// node to become NotReady.
    /// </summary>
    private void KubeletMayChange()
    {
        if (_active?.KubeletImage == _kubeletImage || !_services.TryGetValue("kubelet", out var kubelet) || !kubelet.IsUp)
        {
            return;
        }

        Service("kubelet", "Stopping", "Sending SIGTERM", null);
        if (_images.Contains(_active!.KubeletImage ?? ""))
        {
            After(Takes(2, 5, "kubelet-restart"), StartKubelet);
        }
        else
        {
            Cluster?.KubeletDown(this);
            After(Takes(60, 120, "kubelet-pull"), StartKubelet);
        }
    }

    /// <summary>
    /// Starts a finished or failed service and ignores any other. Like Talos, returns before the service is running (system/system.go,
    /// Start).
    /// </summary>
    public string StartService(string id) => ForExtension(id, "started", service =>
        {
            if (service.State is "Finished" or "Failed")
            {
                Service(id, "Preparing", "Running pre state", null);
                After(Takes(1, 2, "start"), () => Service(id, "Running", "Started task " + id, null));
            }
        });

    public string StopService(string id) => ForExtension(id, "stopped", _ => Service(id, "Finished", "by request", null));

    /// <summary>
    /// Fails a service as Talos does when it cannot create the container. The service is not restarted (system/system.go, Start).
    /// </summary>
    internal void FailService(string id, string error) => ForExtension(id, "failed", _ => Service(id, "Failed", error, null));

    private string ForExtension(string id, string done, Action<ServiceState> act)
    {
        lock (_simulation.Gate)
        {
            var service = KnownService(id);
            if (!id.StartsWith("ext-", StringComparison.Ordinal))
            {
                throw new SimulatedRpcException(RefusalCode.Unknown, $"service \"{id}\" doesn't support this operation via API");
            }

            act(service);
            return $"Service \"{id}\" {done}";
        }
    }

    private ServiceState KnownService(string id) =>
        _services.GetValueOrDefault(id) ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"service \"{id}\" not found");

    private void Service(string id, string state, string message, bool? healthy)
    {
        if (!_services.TryGetValue(id, out var service))
        {
            _services[id] = service = new ServiceState(id);
        }

        service.Set(state, message, healthy, _simulation.Clock.GetUtcNow());
        if (id == FilterExtension.Service)
        {
            FilterServiceChanged(service.IsUp);
        }

        Publish(
            new ServiceStateEvent
            {
                Service = id,
                Action = Enum.TryParse<ServiceStateEvent.Types.Action>(state, ignoreCase: true, out var action)
                    ? action
                    : ServiceStateEvent.Types.Action.Running,
                Message = message,
                Health = new ServiceHealth { Unknown = healthy is null, Healthy = healthy == true },
            }
        );
        Changed(ResourceTypes.Service);
        StatusChanged();
    }

    private void Up(string id, bool? healthy = true) =>
        Service(id, "Running", healthy is null ? "Started" : "Health check successful", healthy);
}
