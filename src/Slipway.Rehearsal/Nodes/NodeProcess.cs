using Slipway.Rehearsal.Configs;

namespace Slipway.Rehearsal.Nodes;

/// <summary>A simulated process. There is one for each running service and each control plane pod; other pods have none.</summary>
/// <param name="Namespace">The containerd namespace, or null if the process does not run in a container.</param>
/// <param name="Id">The container id.</param>
/// <param name="Ports">TCP ports that it listens on.</param>
internal sealed record NodeProcess(int Pid, string Name, string? Namespace, string Id, string Image, DateTimeOffset Started, uint[] Ports)
{
    /// <summary>The fraction of a CPU that every simulated process uses. Each also uses 64 MiB of memory.</summary>
    public const double CpuShare = 0.01;

    public const ulong Memory = 64 << 20;

    private const string Pods = "k8s.io";

    /// <summary>Lists the node's processes. The caller must hold the simulation lock.</summary>
    public static IReadOnlyList<NodeProcess> List(RehearsedNode node) =>
        [
            // auditd and syslogd are parts of machined, which is the first process.
            .. node
                .Services.Where(service => service is { State: "Running", Id: not ("auditd" or "syslogd") })
                .OrderBy(service => service.Id != "machined")
                .Select(service => new NodeProcess(
                    0,
                    service.Id,
                    NamespaceOf(service.Id),
                    service.Id,
                    service.Id == "kubelet" ? node.Active?.KubeletImage ?? "" : "",
                    service.ChangedAt,
                    PortsOf(service.Id)
                ))
                .Concat(
                    node.StaticPods.Where(pod => pod.Started is not null)
                        .Select(pod => new NodeProcess(
                            0,
                            pod.Name,
                            Pods,
                            $"kube-system/{pod.Name}-{node.Hostname}",
                            StaticPodSettings.Image(pod.Name, node.Active!) ?? "",
                            pod.Started!.Value,
                            PortsOf(pod.Name)
                        ))
                )
                .Select((process, index) => process with { Pid = index == 0 ? 1 : 2000 + index }),
        ];

    public double CpuSeconds(DateTimeOffset now) => (now - Started).TotalSeconds * CpuShare;

    private static string? NamespaceOf(string service) =>
        service is "apid" or "trustd" or "kubelet" or "etcd" || service.StartsWith("ext-", StringComparison.Ordinal) ? "system" : null;

    private static uint[] PortsOf(string name) =>
        name switch
        {
            "apid" => [50000],
            "trustd" => [50001],
            "kubelet" => [10250],
            "etcd" => [2379, 2380],
            "kube-apiserver" => [6443],
            _ => [],
        };
}
