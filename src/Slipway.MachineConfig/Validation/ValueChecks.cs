using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation;

/// <summary>Checks that several document kinds share. Empty values pass, because required fields are checked separately.</summary>
internal static class ValueChecks
{
    private const int WireguardKeyBytes = 32;

    public static void NotNegative(ConfigValue duration)
    {
        if (duration.Nanoseconds < 0)
        {
            duration.Error($"{duration.Text} is negative", "a duration such as 30s");
        }
    }

    /// <summary>Reports a duration below the minimum. Zero passes, because it selects the default.</summary>
    public static void AtLeast(ConfigValue duration, TimeSpan least)
    {
        if (duration.Nanoseconds != 0 && duration.Nanoseconds < least.Ticks * 100m)
        {
            duration.Error($"{duration.Text} is too short", $"at least {least.TotalSeconds:0}s");
        }
    }

    public static void WireguardKey(ConfigValue key)
    {
        if (key.Text.Length > 0 && Base64Text.ToBytesWithoutBlanks(key.Text)?.Length != WireguardKeyBytes)
        {
            key.Error("not a WireGuard key", $"{WireguardKeyBytes} bytes in base64, as 'wg genkey' and 'wg pubkey' print them");
        }
    }

    /// <summary>Validates a list of networks or addresses that filter a node's addresses; a leading ! excludes a match.</summary>
    public static void Subnets(ConfigValue list)
    {
        foreach (var item in list.Items)
        {
            if (item.IsEmpty)
            {
                item.Error("an empty element", "a network such as 10.0.0.0/8");
            }

            Subnet(item);
        }
    }

    public static void Subnet(ConfigValue value)
    {
        var text = value.Text.StartsWith('!') ? value.Text[1..] : value.Text;
        if (!value.IsEmpty && !FieldValue.IsPrefix(text) && !FieldValue.IsAddress(text))
        {
            value.Error($"'{value.Text}' is not a network", "a network such as 10.0.0.0/8, or an address; a leading ! excludes it");
        }
    }

    /// <summary>Validates a host and port as Go's net.SplitHostPort parses them.</summary>
    public static void HostAndPort(ConfigValue value)
    {
        var colon = value.Text.LastIndexOf(':');
        var host = colon < 0 ? "" : value.Text[..colon];
        if (
            !value.IsEmpty && (colon < 0 || (host.Contains(':', StringComparison.Ordinal) && !(host.StartsWith('[') && host.EndsWith(']'))))
        )
        {
            value.Error($"'{value.Text}' has no port", "HOST:PORT, such as 10.0.0.5:8080 or [fd00::1]:8080");
        }
    }

    /// <summary>Reports each element whose key repeats an earlier key.</summary>
    public static void Distinct<T>(IEnumerable<ConfigValue> values, Func<ConfigValue, T> key, string message)
    {
        var seen = new HashSet<T>();
        foreach (var value in values.Where(value => !seen.Add(key(value))))
        {
            value.Error(message);
        }
    }
}
