using System.Net;
using System.Text.RegularExpressions;
using Slipway.MachineConfig;

namespace Slipway.FaultInjection.Simulation;

/// <summary>A machine config as a machine reads it: without Slipway's own parser, whose mistakes must not hide each other.</summary>
internal sealed partial class Config(Sensitive text)
{
    /// <summary>A feature gate of Kubernetes 1.33 that 1.34 does not have.</summary>
    public const string RemovedGate = "PodDisruptionConditions";

    public const int KubeletPort = 10250;

    public const int ApiPort = 6443;

    public const int EtcdPort = 2379;

    public const int TalosPort = 50000;

    public Sensitive Text { get; } = text;

    public bool IsControlPlane { get; } = text.Reveal().Contains("type: controlplane", StringComparison.Ordinal);

    public bool IsValidator { get; } = text.Reveal().Contains("slipway/role: validator", StringComparison.Ordinal);

    public string Hostname { get; } = Find(text, "\nhostname: ");

    /// <summary>The certificate of the Talos CA, in base64.</summary>
    public string TalosCa { get; } = Find(text, " crt: ");

    public string InstallSerial { get; } = InstallDisk().Match(text.Reveal()).Groups[1].Value;

    public string Installer { get; } = InstallerImage().Match(text.Reveal()).Groups[1].Value;

    public string Kubelet { get; } = Find(text, "siderolabs/kubelet:");

    /// <summary>The version of the API server; empty for a worker.</summary>
    public string ApiServer { get; } = Find(text, "/kube-apiserver:");

    public bool HasFeatureGate { get; } = text.Reveal().Contains(RemovedGate, StringComparison.Ordinal);

    public bool BreaksApiServer => HasFeatureGate && ApiServer.StartsWith("v1.34.", StringComparison.Ordinal);

    /// <summary>Of machine.env, which Talos reads only when it boots.</summary>
    public string Variable { get; } = Find(text, "SETTING: ").TrimEnd('}', ' ');

    /// <inheritdoc cref="EditableSpec.Resolver"/>
    public int Resolver { get; } = int.TryParse(NameServer().Match(text.Reveal()).Value, out var last) ? last : 0;

    public IReadOnlyList<(string Name, string Serial)> Volumes { get; } =
    [.. Volume().Matches(text.Reveal()).Select(match => (match.Groups[1].Value, match.Groups[2].Value))];

    public Firewall Firewall => field ??= new(Text.Reveal());

    /// <summary>The subnets from which the kubelet takes its address; empty if it takes the lowest address.</summary>
    public IPNetwork[] KubeletSubnets => field ??= ReadSubnets("validSubnets");

    /// <summary>The subnets from which etcd takes its address; empty if it takes the lowest address.</summary>
    public IPNetwork[] EtcdSubnets => field ??= ReadSubnets("advertisedSubnets");

    /// <summary>True if Talos' firewall lets a machine connect to a port, from each address that the machine sends from.</summary>
    public bool Admits(Machine machine, int port) => machine.Sources.All(source => Firewall.Admits(source, port));

    /// <summary>The minor version of etcd 3 on this Talos (Talos: pkg/machinery/constants, DefaultEtcdVersion).</summary>
    public int FindEtcd(string talos) =>
        Find(Text, "/etcd:v3.") is [var minor, ..] ? minor - '0'
        : talos.StartsWith("v1.14.", StringComparison.Ordinal) ? 7
        : 6;

    /// <summary>The last value counts: a SysctlConfig follows machine.sysctls, and Talos lets it win.</summary>
    /// <returns>0 when the config does not set it.</returns>
    public int ReadSysctl(string key) =>
        Text.Reveal().Split($"{key}: ") is [_, .., var rest]
        && int.TryParse(string.Concat(rest.Skip(1).TakeWhile(char.IsAsciiDigit)), out var value)
            ? value
            : 0;

    private IPNetwork[] ReadSubnets(string key) =>
        [
            .. SubnetList()
                .Matches(Text.Reveal())
                .Where(list => list.Groups[1].Value == key)
                .SelectMany(list => list.Groups[2].Captures)
                .Select(subnet => IPNetwork.Parse(subnet.Value)),
        ];

    private static string Find(Sensitive config, string key)
    {
        var text = config.Reveal();
        var at = text.IndexOf(key, StringComparison.Ordinal);
        return at < 0 ? "" : text[(at + key.Length)..text.IndexOf('\n', at + key.Length)].Trim('"');
    }

    [GeneratedRegex(@"(?<=203\.0\.113\.)\d+")]
    private static partial Regex NameServer();

    [GeneratedRegex("""(validSubnets|advertisedSubnets):(?:[-\s\[,"']+([\d.]+/\d+))+""")]
    private static partial Regex SubnetList();

    /// <summary>From Talos 1.14 on, an expression selects it.</summary>
    [GeneratedRegex("""(?: serial: |kind: UnattendedInstallConfig\n.*?disk\.serial == \\)"?([\w-]+)""", RegexOptions.Singleline)]
    private static partial Regex InstallDisk();

    [GeneratedRegex("""image: "?([^\s"]*installer[^\s"]*)""")]
    private static partial Regex InstallerImage();

    [GeneratedRegex("""kind: UserVolumeConfig\nname: (\w+)\n.*?disk\.serial == \\?"([\w-]+)""", RegexOptions.Singleline)]
    private static partial Regex Volume();
}
