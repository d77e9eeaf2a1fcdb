using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Checks one entry of toPorts.</summary>
internal static class PortChecks
{
    /// <summary>The maximum number of ports per entry that the CRD and the agent accept.</summary>
    private const int MaxPorts = 40;

    public static void Check(string path, JsonObject entry, PolicyFindings findings)
    {
        PolicyRules.Fields(path, entry, PolicyFields.PortRule, findings, ("port", "use ports: [{port: \"443\", protocol: TCP}]"));
        var ports = PolicyRules.Items(entry["ports"]).ToList();
        if (ports.Count > MaxPorts)
        {
            findings.Error(
                $"{path}.ports",
                $"{ports.Count} ports",
                $"at most {MaxPorts} in one entry",
                "use endPort, or a second entry of toPorts"
            );
        }

        foreach (var (port, index) in ports)
        {
            Port($"{path}.ports[{index}]", port, findings);
        }
    }

    private static void Port(string path, JsonObject port, PolicyFindings findings)
    {
        PolicyRules.Fields(path, port, PolicyFields.Port, findings);
        if (
            (findings.Cilium.IsAtLeast(1, 19) && PolicyFields.PortlessProtocols.Contains($"{port["protocol"]}", StringComparer.Ordinal))
            || (findings.Cilium.IsAtLeast(1, 20) && PolicyFields.TunnelProtocols.Contains($"{port["protocol"]}", StringComparer.Ordinal))
        )
        {
            findings.Require($"{path}.protocol", $"{port["protocol"]}", "enable-extended-ip-protocols", null);
            if ($"{port["port"]}" is not ("" or "0"))
            {
                findings.Error($"{path}.port", $"{port["protocol"]} has no ports", "no port, or \"0\"");
            }

            return;
        }

        var first = FirstPort($"{path}.port", port["port"], findings);
        if (port["protocol"] is { } protocol && !PolicyFields.Protocols.Contains($"{protocol}", StringComparer.Ordinal))
        {
            findings.Error(
                $"{path}.protocol",
                $"'{protocol}'",
                $"one of {string.Join(", ", PolicyFields.Protocols)}",
                DidYouMean.Hint($"{protocol}", PolicyFields.Protocols)
            );
        }

        if (port["endPort"] is not { } end)
        {
            return;
        }

        if (
            end.GetValueKind() != JsonValueKind.Number
            || !int.TryParse(end.ToJsonString(), CultureInfo.InvariantCulture, out var last)
            || last is < 1 or > 65535
        )
        {
            findings.Error($"{path}.endPort", end.ToJsonString(), "an integer from 1 to 65535");
        }
        else if (first is null)
        {
            findings.Error($"{path}.endPort", "a range needs a number in port", "port: \"8000\" together with endPort: 8002");
        }
        else if (last < first)
        {
            findings.Error(
                $"{path}.endPort",
                $"{last} is less than port {first}: Cilium would use only the single port",
                $"{first} or more"
            );
        }
    }

    /// <summary>Validates the port field and returns its number; null if it is a named port or invalid.</summary>
    private static int? FirstPort(string path, JsonNode? port, PolicyFindings findings)
    {
        if (port?.GetValueKind() != JsonValueKind.String)
        {
            findings.Error(
                path,
                port?.ToJsonString() ?? "nothing",
                "a port in quotes",
                port is null ? null : $"write \"{port.ToJsonString()}\""
            );
            return null;
        }

        var text = port.GetValue<string>();
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            if (number > 65535)
            {
                findings.Error(path, $"\"{text}\"", "a port up to 65535");
            }

            return number;
        }

        if (
            text.Split('-') is [var low, var high]
            && int.TryParse(low, NumberStyles.None, CultureInfo.InvariantCulture, out _)
            && int.TryParse(high, NumberStyles.None, CultureInfo.InvariantCulture, out _)
        )
        {
            findings.Error(
                path,
                $"\"{text}\" is not a valid range: the API server accepts it, but the agent rejects the policy",
                $"port: \"{low}\" and endPort: {high}"
            );
        }
        else if (!text.Any(char.IsAsciiLetter) || text.Length > 15 || text.Any(c => !char.IsAsciiLetterOrDigit(c) && c != '-'))
        {
            findings.Error(path, $"\"{text}\"", "a number, or the name of a container's port");
        }

        return null;
    }
}
