using System.Net;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Security;

namespace Slipway.Rehearsal.Kubernetes;

public sealed record KubernetesApiOptions
{
    /// <summary>The address to listen on. Port 0 selects a free port; see <see cref="KubernetesApi.EndPoint"/>.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>If set, connections come from these sockets, and <see cref="Listen"/> is not opened.</summary>
    internal ApiSockets? Sockets { get; init; }

    /// <summary>The server certificate with its private key. kubectl requires an ECDSA or RSA key.</summary>
    public required X509Certificate2 ServerCertificate { get; init; }

    /// <summary>The CA of client certificates, whose CN and O give the user and groups. All other clients get 401.</summary>
    public required X509Certificate2 ClientCa { get; init; }

    /// <summary>The clock for nodes, pods, controllers and timestamps. It may run faster than the clients' clocks.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The initial version for /version, and the default for kubelets.</summary>
    public required ReleaseVersion Version { get; init; }

    public required KubernetesStore Store { get; init; }

    /// <summary>The IPv4 pod range, from which each node gets a /24.</summary>
    public IPNetwork PodCidr { get; init; } = IPNetwork.Parse("10.244.0.0/16");

    /// <summary>The IPv4 service range. Address .1 belongs to the <c>kubernetes</c> Service, and .10 to DNS.</summary>
    public IPNetwork ServiceCidr { get; init; } = IPNetwork.Parse("10.96.0.0/12");

    /// <summary>The API server's PodSecurity defaults. A namespace's labels override them.</summary>
    public PodSecurityDefaults PodSecurity { get; init; } = PodSecurityDefaults.None;

    /// <summary>Names of the DaemonSets that Talos creates at the bootstrap, such as kube-proxy.</summary>
    internal IReadOnlyList<string> NetworkDaemonSets { get; init; } = [];

    /// <summary>Further objects that are created at the bootstrap.</summary>
    internal IReadOnlyList<Manifest> Manifests { get; init; } = [];

    /// <summary>Serves exec, logs and ports of pods.</summary>
    public IContainers Containers { get; init; } = new EmptyContainers();

    /// <summary>The clock for durations that clients measure in their own time: a watch's timeoutSeconds and its bookmarks.</summary>
    public TimeProvider WireTime { get; init; } = TimeProvider.System;
}
