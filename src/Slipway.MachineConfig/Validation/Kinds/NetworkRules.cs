using System.Globalization;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>
/// Validates hostname, DNS, time, probe, firewall and discovery documents, following
/// pkg/machinery/config/types/{network,cluster,siderolink}.
/// </summary>
internal static class NetworkRules
{
    /// <summary>IPv6's minimum link MTU.</summary>
    public const int MinKubeSpanMtu = 1280;

    private const int ClusterSecretBytes = 32;

    public static void Hostname(ConfigValue document)
    {
        var auto = document["auto"];
        var hostname = document["hostname"];
        if (!auto.IsSet && hostname.IsEmpty)
        {
            document.Error("neither auto nor hostname is set", "one of them");
        }
        else if (auto.IsSet && !auto.Is("off") && !hostname.IsEmpty)
        {
            hostname.Error("'auto' and 'hostname' cannot be set at the same time", "one of them", "add auto: \"off\" next to hostname");
        }
        else if (auto.Is("talos-addr"))
        {
            auto.Error("auto: talos-addr cannot be chosen", "stable or off");
        }

        if (!hostname.IsEmpty && (hostname.Text.Length > 253 || hostname.Text.Split('.')[0].Length is 0 or > 63))
        {
            hostname.Error("not a valid hostname", "at most 63 characters before the first dot, and at most 253 in all");
        }
    }

    public static void Resolver(ConfigValue resolver)
    {
        var hostDns = resolver["hostDNS"];
        foreach (
            var feature in new[] { hostDns["forwardKubeDNSToHost"], hostDns["resolveMemberNames"] }.Where(feature =>
                feature.IsTrue && !hostDns["enabled"].IsTrue
            )
        )
        {
            feature.Error("this needs hostDNS.enabled: true");
        }

        // Talos validates the name servers of this document only from 1.14.
        foreach (var server in resolver.Talos.IsAtLeast(1, 14) ? resolver["nameservers"].Items : [])
        {
            server.Require("address");
            if (server["protocol"].IsEmpty != server["tlsServerName"].IsEmpty)
            {
                server["tlsServerName"]
                    .Error(
                        server["protocol"].IsEmpty
                            ? "tlsServerName is used only with the protocols DoT and DoH"
                            : $"tlsServerName is missing, which {server["protocol"].Text} needs"
                    );
            }
        }
    }

    public static void TimeSync(ConfigValue time)
    {
        ValueChecks.NotNegative(time["bootTimeout"]);
        var ntp = time["ntp"];
        if (ntp.IsSet && time["ptp"].IsSet)
        {
            time["ptp"].Error("ntp and ptp cannot be set at the same time", "one of them");
        }

        foreach (var server in ntp["servers"].Items.Where(server => ntp["useNTS"].IsTrue && FieldValue.IsAddress(server.Text)))
        {
            server.Error($"{server.Text} is an address, and NTS needs the name in the server's certificate", "a host name");
        }
    }

    public static void HttpProbe(ConfigValue probe)
    {
        probe.Require("url");
        UrlParts.CheckScheme(probe["url"], "http", "https");
        if (!probe["url"].IsEmpty && UrlParts.Parse(probe["url"].Text) is { Scheme: "http" or "https", Host.Length: 0 })
        {
            probe["url"].Error("a URL without a host", "a URL such as https://example.org/healthz");
        }

        Probe(probe);
    }

    public static void TcpProbe(ConfigValue probe)
    {
        probe.Require("endpoint");
        Probe(probe);
    }

    public static void KubeSpan(ConfigValue kubeSpan)
    {
        if (kubeSpan["mtu"].IsSet && kubeSpan["mtu"].Number < MinKubeSpanMtu)
        {
            kubeSpan["mtu"].Error($"{kubeSpan["mtu"].Text} is too small an MTU for KubeSpan", $"at least {MinKubeSpanMtu}");
        }

        ValueChecks.Subnets(kubeSpan["filters"]["endpoints"]);
    }

    public static void FirewallRule(ConfigValue rule)
    {
        rule.Require("name");
        var ports = rule["portSelector"]["ports"];
        rule["portSelector"].Require("ports");
        (int From, int To)? former = null;
        foreach (var (port, range) in ports.Items.Select(port => (port, Range(port.Text))).OrderBy(pair => pair.Item2.From))
        {
            if (range.From > range.To)
            {
                port.Error($"the range {port.Text} ends before it begins");
            }
            else if (range.From <= former?.To)
            {
                port.Error($"port {range.From} appears twice: {port.Text} overlaps {former.Value.From}-{former.Value.To}");
            }

            former = range;
        }

        foreach (var source in rule["ingress"].Items)
        {
            source.Require("subnet");
        }
    }

    public static void DiscoveryIdentity(ConfigValue identity)
    {
        identity.Require("clusterID", "clusterSecret");
        if (
            !identity["clusterSecret"].IsEmpty
            && Base64Text.ToBytesWithoutBlanks(identity["clusterSecret"].Text)?.Length != ClusterSecretBytes
        )
        {
            identity["clusterSecret"].Error("not a valid cluster secret", $"{ClusterSecretBytes} bytes in base64");
        }
    }

    public static void DiscoveryService(ConfigValue service)
    {
        service.Require("name", "endpoint");
        UrlParts.CheckScheme(service["endpoint"], "http", "https", "grpc");
        if (!service["endpoint"].IsEmpty && UrlParts.Parse(service["endpoint"].Text).Host.Length == 0)
        {
            service["endpoint"].Error("a URL without a host", "a URL such as https://discovery.talos.dev/");
        }
    }

    public static void SideroLink(ConfigValue link)
    {
        link.Require("apiUrl");
        UrlParts.CheckScheme(link["apiUrl"], "https", "grpc");
        if (UrlParts.Parse(link["apiUrl"].Text).Path is not ("" or "/"))
        {
            link["apiUrl"].Error("the URL cannot have a path", "a URL without a path");
        }
    }

    private static void Probe(ConfigValue probe)
    {
        probe.Require("name");
        ValueChecks.NotNegative(probe["timeout"]);
        ValueChecks.NotNegative(probe["interval"]);
        if (probe["failureThreshold"].Number < 0)
        {
            probe["failureThreshold"].Error("a negative number of failures", "0 or more");
        }
    }

    /// <summary>Parses <c>8000</c> or <c>8000-8002</c> into the first and last port; an invalid port becomes 0.</summary>
    public static (int From, int To) Range(string text)
    {
        var parts = text.Split('-');
        int Port(string part) => int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0;
        return (Port(parts[0]), Port(parts[^1]));
    }
}
