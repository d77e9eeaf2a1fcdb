using System.Globalization;
using System.Text;
using Slipway.Core.Spec;

namespace Slipway.Rehearsal;

/// <summary>Writes the cluster.yaml of a rehearsal.</summary>
internal static class RehearsalClusterYaml
{
    public static string Write(RehearsalOptions options, Uri endpoint, IReadOnlyList<RehearsedMachine> nodes)
    {
        var virtualIp = options is { HasLoadBalancer: false, Site: null } ? $"\n  virtualIP: {endpoint.Host}" : "";
        var text = new StringBuilder();
        text.Append(
            CultureInfo.InvariantCulture,
            $$"""
            name: {{options.ClusterName}}
            endpoint: {{endpoint.GetLeftPart(UriPartial.Authority)}}
            talos:
              version: {{options.Talos}}
            kubernetes:
              version: {{options.Kubernetes}}
            network:
              podCIDRs: [{{PodRange(nodes.Count)}}]
              serviceCIDRs: [10.96.0.0/12]
              operatorCIDRs: [{{(options.Site is { } site ? $"{site.OperatorAddress}/32" : "127.0.0.0/8")}}]
              mtu: 9000{{virtualIp}}
            secrets: secrets.yaml
            cilium:
              version: v1.16.19
              chart: {standIn: true}

            """
        );
        if (options.Workers == 0)
        {
            text.Append("allowSchedulingOnControlPlanes: true\n");
        }

        if (options.OpensGossip)
        {
            text.Append("policies: {gossip: 8000-8030}\n");
        }

        if (options.Filter)
        {
            AppendFilter(text, options);
        }

        text.Append("nodes:\n");
        foreach (var node in nodes)
        {
            AppendNode(text, options, node);
        }

        return text.ToString();
    }

    private static void AppendFilter(StringBuilder text, RehearsalOptions options)
    {
        // CpuLayout assumes 64 CPUs, and these two machine kinds have a different number.
        var layoutFits = !options.Kinds.Any(kind => kind.Name is "qemu" or "cpus192");
        var cpus = options.HasCpuLayout && layoutFits ? $", cpus: {CpuLayout}" : "";
        // A real agent queries this URL for stake data. Give it a loopback address, because a rehearsal must not contact any other host.
        var stake = options.Agent is null ? "https://rpc.example" : "http://127.0.0.1:8899";
        var settings = options.GuardsFloods ? "mode: guard" : $"mode: observe, stake: {{rpc: \"{stake}\"}}";
        text.Append(
            CultureInfo.InvariantCulture,
            $"xdp: {{{settings}}}\nprofiles:\n  agave: {{installer: \"{FilterInstaller}:{options.Talos}\"{cpus}}}\n"
        );
    }

    private static void AppendNode(StringBuilder text, RehearsalOptions options, RehearsedMachine node)
    {
        var serial = node.Serial.Length > 0 ? $", serial: {node.Serial}" : "";
        var rps = options.Kinds.Any(kind => kind.Name == "qemu" && (kind.Node ?? node.Name) == node.Name) ? ", rpsCpus: 0-1" : "";
        var disk = node.DiskSerial.Length > 0 ? $"serial: {node.DiskSerial}" : $"disk: {node.DiskPath}";
        text.Append(
            CultureInfo.InvariantCulture,
            $$"""
            - name: {{node.Name}}
              address: {{node.Address}}
              role: {{(node.Role == NodeRole.ControlPlane ? "controlplane" : "worker")}}
              identity: {uuid: {{node.Uuid}}{{serial}}, mac: "{{node.Mac}}"}
              install: {{{disk}}}
              interface: {name: {{node.LinkName}}{{rps}}}

            """
        );
        if (string.Join(", ", TalosKeys(options, node)) is { Length: > 0 } keys)
        {
            text.Append(CultureInfo.InvariantCulture, $"  talos: {{{keys}}}\n");
        }

        if (node.Role == NodeRole.Worker)
        {
            text.Append("  profile: agave\n");
            if (node.DataDiskSerials is [var ledger, var accounts, ..])
            {
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"  disks: {{ledger: {{serial: {ledger} }}, accounts: {{serial: {accounts} }} }}\n"
                );
            }
        }

        if (node.MaintenanceFingerprint is { } fingerprint)
        {
            text.Append(CultureInfo.InvariantCulture, $"  maintenanceFingerprint: \"{fingerprint}\"\n");
        }
    }

    private static IEnumerable<string> TalosKeys(RehearsalOptions options, RehearsedMachine node)
    {
        if (node.Talos != options.Talos)
        {
            var installer = options.Filter && node.Role == NodeRole.Worker ? $", installer: \"{FilterInstaller}:{node.Talos}\"" : "";
            yield return $"version: {node.Talos}{installer}";
        }

        if (node.NicFirmware is { } firmware)
        {
            yield return $"extensions: [siderolabs/{firmware}]";
        }

        if (node.LinkName == "eth0")
        {
            yield return "kernelArgs: [net.ifnames=0]";
        }

        if (node.SecureBoot)
        {
            yield return "secureBoot: true";
        }
    }

    private const string CpuLayout = """{housekeeping: "0-1,32-33", network: "2-3,34-35", workload: "4-31,36-63", governor: performance}""";

    /// <summary>
    /// The installer image that the spec declares to contain the packet filter extension. It need not exist, because simulated nodes can
    /// pull any image reference.
    /// </summary>
    private const string FilterInstaller = "registry.example/installer-slipway-xdp";

    /// <summary>
    /// Returns Talos' default pod CIDR if it has a /24 for each node, and otherwise the enclosing /12 at the end of 10.0.0.0/8.
    /// </summary>
    private static string PodRange(int nodes) => nodes <= 256 ? NetworkSpec.DefaultPodCidr : "10.240.0.0/12";
}
