using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;

namespace Slipway.Cli.Input;

/// <summary>Parses the values of --port.</summary>
internal static class PortArgument
{
    public static IReadOnlyList<TrafficPort> ParseAll(IEnumerable<string>? texts) => [.. (texts ?? []).Select(Parse)];

    private static TrafficPort Parse(string text)
    {
        var parts = text.Split('/');
        var protocol = parts.ElementAtOrDefault(1) ?? "tcp";
        var isPort = ushort.TryParse(parts[0], out var port) && port > 0;
        var isTransport = Enum.TryParse<Transport>(protocol, ignoreCase: true, out var transport) && Enum.IsDefined(transport);
        if (parts.Length > 2 || !isPort || !isTransport)
        {
            throw TextFiles.Bad("--port", $"'{text}' is not a port", "a number from 1 to 65535, with /udp or /sctp if it is not TCP");
        }

        return new TrafficPort("", new PortRange(port, port), transport);
    }
}
