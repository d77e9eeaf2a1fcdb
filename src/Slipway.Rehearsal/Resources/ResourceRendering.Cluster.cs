using System.Globalization;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <content>Kubernetes, etcd, discovery.</content>
internal static partial class ResourceRendering
{
    private static IEnumerable<ResourceBody> Nodenames(RehearsedNode node) =>
        node.Active is null ? [] : [new("nodename", $"nodename: {node.NodeName}\nhostnameVersion: \"1\"\nskipNodeRegistration: false\n")];

    private static IEnumerable<ResourceBody> NodeStatuses(RehearsedNode node) =>
        node.HasNodeStatus
            ?
            [
                new(
                    node.NodeName,
                    $"nodename: {node.NodeName}\nnodeReady: {Bool(node.KubernetesReady)}\nunschedulable: false\n"
                        + $"labels:\n{Labels(node)}annotations: {{}}\n"
                ),
            ]
            : [];

    private static string Labels(RehearsedNode node)
    {
        var labels = node.Has(Misconfiguration.LabelsGone) ? [] : node.Active!.NodeLabels.ToDictionary();
        labels["kubernetes.io/hostname"] = node.NodeName;
        labels["kubernetes.io/arch"] = labels["beta.kubernetes.io/arch"] = "amd64";
        labels["kubernetes.io/os"] = labels["beta.kubernetes.io/os"] = "linux";
        if (node.IsControlPlane)
        {
            labels["node-role.kubernetes.io/control-plane"] = "";
        }

        return string.Concat(labels.Select(label => $"    {Quote(label.Key)}: {Quote(label.Value)}\n"));
    }

    private static IEnumerable<ResourceBody> KubePrism(RehearsedNode node) =>
        node.Active?.KubePrismPort is { } port
            ?
            [
                new(
                    "k8s-loadbalancer",
                    string.Create(CultureInfo.InvariantCulture, $"host: 127.0.0.1:{port}\nhealthy: {Bool(IsKubePrismHealthy(node))}\n")
                ),
            ]
            : [];

    private static bool IsKubePrismHealthy(RehearsedNode node) =>
        node.Cluster is { KubernetesBorn: true } && !node.Has(Misconfiguration.KubePrismSick);

    private static IEnumerable<ResourceBody> KubeletSpecs(RehearsedNode node) =>
        node.Active is { } config
            ? [new("kubelet", $"image: {Quote(config.KubeletImage ?? "")}\nexpectedNodename: {Quote(node.NodeName)}\nconfig: {{}}\n")]
            : [];

    private static IEnumerable<ResourceBody> ComponentConfigs(RehearsedNode node, string pod, string more) =>
        node.IsControlPlane ? [new(pod, $"{more}image: {Quote(StaticPodSettings.Image(pod, node.Active!) ?? "")}\n")] : [];

    /// <summary>Lists only inline manifests, because a rehearsal downloads nothing.</summary>
    private static IEnumerable<ResourceBody> ExtraManifestsConfigs(RehearsedNode node)
    {
        if (!node.IsControlPlane)
        {
            return [];
        }

        var items = node.Active!.InlineManifests.Select(manifest => $"{{name: {Quote(manifest.Name)}, priority: \"99\"}}");
        return [new("extra-manifests", $"extraManifests: [{string.Join(", ", items)}]\n")];
    }

    private static IEnumerable<ResourceBody> ManifestStatuses(RehearsedNode node)
    {
        if (!node.IsControlPlane || node.StaticPods.Count == 0)
        {
            return [];
        }

        var applied = node.Active!.InlineManifests.Where(manifest => manifest.Objects is not null);
        return [new("manifests", $"manifestsApplied: [{string.Join(", ", applied.Select(manifest => Quote($"99-{manifest.Name}")))}]\n")];
    }

    private static IEnumerable<ResourceBody> ClusterInfos(RehearsedNode node) =>
        node.Active is { } config
            ?
            [
                new(
                    "current",
                    $"clusterId: {Quote(config.Main.TextAt("cluster", "id") ?? "")}\nclusterName: {Quote(config.ClusterName ?? "")}\n"
                ),
            ]
            : [];

    /// <summary>Renders only the issuing CA, which 'talosctl rotate-ca' reads first.</summary>
    private static IEnumerable<ResourceBody> OsRoots(RehearsedNode node) =>
        node.IsControlPlane && node.Active?.Main.At("machine", "ca") is { } ca
            ? [new("os", $"issuingCA:\n    crt: {ca.TextAt("crt")}\n    key: {ca.TextAt("key")}\n")]
            : [];

    private static IEnumerable<ResourceBody> StaticPods(RehearsedNode node) =>
        node.StaticPods.Select(pod => new ResourceBody(
            pod.Name,
            $"""
            apiVersion: v1
            kind: Pod
            metadata:
                name: {pod.Name}
                namespace: kube-system
                annotations:
                    talos.dev/config-version: "{pod.Revision}"
            spec:
                containers:
                    - name: {pod.Name}
                      image: {Quote(pod.Image ?? "")}

            """,
            Updated: pod.Defined
        ));

    /// <summary>Renders the pod statuses that the kubelet reports. Talos polls them every 15 seconds.</summary>
    private static IEnumerable<ResourceBody> StaticPodStatuses(RehearsedNode node) =>
        node.StaticPods.Select(pod => new ResourceBody(
            $"kube-system/{pod.Name}-{node.NodeName}",
            $"""
            phase: Running
            hostIP: {node.Info.Address}
            podIP: {node.Info.Address}
            conditions:
                - type: PodReadyToStartContainers
                  status: "True"
                - type: Initialized
                  status: "True"
                - type: Ready
                  status: "{(pod.Started is null ? "False" : "True")}"
                - type: ContainersReady
                  status: "{(pod.Started is null ? "False" : "True")}"
                - type: PodScheduled
                  status: "True"
            containerStatuses:
                - name: {pod.Name}
                  image: {Quote(pod.Image ?? "")}
                  ready: {Bool(pod.Started is not null)}
                  started: {Bool(pod.Started is not null)}
                  state:
                      {ContainerState(pod)}

            """
        ));

    private static string ContainerState(StaticPod pod) =>
        pod.Started is { } started
            ? string.Create(CultureInfo.InvariantCulture, $"running: {{startedAt: \"{started.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ}\"}}")
        : pod.Problem is not null ? $"waiting: {{reason: CrashLoopBackOff, message: back-off restarting failed container={pod.Name}}}"
        : "waiting: {reason: ContainerCreating}";

    private static IEnumerable<ResourceBody> EtcdMembers(RehearsedNode node) =>
        node.Etcd?.Members.FirstOrDefault(member => member.Node == node) is { } self
            ? [new("local", $"memberID: {self.Id.ToString("x16", CultureInfo.InvariantCulture)}\n")]
            : [];

    private static IEnumerable<ResourceBody> Members(RehearsedNode node) =>
        node.Cluster is null
            ? []
            : node.Cluster.Discovered.Values.Select(member => new ResourceBody(
                member.Hostname,
                $"nodeId: {member.Info.Hardware.Uuid}\naddresses:\n    - {member.Info.Address}\nhostname: "
                    + $"{member.Hostname}\nmachineType: {member.Active?.MachineType ?? "unknown"}\noperatingSystem: Talos "
                    + $"({member.Traits.Version})\n{(member.IsControlPlane ? "controlPlane:\n    port: 6443\n" : "")}"
            ));

    /// <summary>
    /// Renders a virtual IP operator for each Layer2VIPConfig document; other network operators are not simulated. Every control plane has
    /// this operator, whether or not it holds the virtual IP.
    /// </summary>
    private static IEnumerable<ResourceBody> OperatorSpecs(RehearsedNode node) =>
        from document in node.Active?.DocumentsOf("Layer2VIPConfig") ?? []
        let address = document.TextAt("name")
        let link = NodeLinks.Resolve(node, document.TextAt("link"))
        select new ResourceBody(
            $"vip/{link}/{address}",
            $"operator: vip\nlinkName: {link}\nrequireUp: true\nvip: {{ip: \"{address}\", gratuitousARP: true}}\nlayer: configuration\n"
        );
}
