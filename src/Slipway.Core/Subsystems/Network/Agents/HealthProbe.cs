using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Evidence.Answers;

/// <summary>Whether an agent reaches another node and the health endpoint on it: <c>cilium-health status -o json</c>.</summary>
/// <param name="Node">The node name, without the cluster name prefix.</param>
/// <param name="Problem">The error for the first unreachable address; null if all addresses respond.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HealthProbe(string Node, string? Problem)
{
    /// <summary>True if no probe has failed, but the agent has not probed all of the node's addresses yet.</summary>
    internal bool IsPending { get; private init; }

    /// <summary>The start of the probe round by the node's clock, in whole seconds; null if the report has no timestamp.</summary>
    internal DateTimeOffset? Began { get; init; }

    /// <summary>Parses the output of cilium-health; null if it is invalid. The list is empty during an agent's first minute.</summary>
    public static IReadOnlyList<HealthProbe>? Read(string text) =>
        LenientJson.Read<IReadOnlyList<HealthProbe>>(text, answer =>
            answer["nodes"] is { IsList: true } or { IsNull: true }
                ? [.. answer["nodes"].Items.Select(node => Read(node) with { Began = ReadTime(answer) })]
                : null
        );

    internal static HealthProbe CreatePending(string node) => new(node, "not probed yet") { IsPending = true };

    private static DateTimeOffset? ReadTime(LenientJson answer) =>
        DateTimeOffset.TryParse(answer["timestamp"].Text, CultureInfo.InvariantCulture, out var time) ? time : null;

    private static HealthProbe Read(LenientJson node)
    {
        var name = (node["name"].Text ?? "?").Split('/')[^1];
        LenientJson[] addresses =
        [
            .. new[] { node["host"], node["health-endpoint"] }.SelectMany(place =>
                (LenientJson[])[place["primary-address"], .. place["secondary-addresses"].Items]
            ),
        ];
        var paths = addresses.Where(address => address.IsObject).Select(SelectPaths).ToList();
        var statuses = paths.SelectMany(results => results).Select(path => path["status"].Text);
        if (statuses.FirstOrDefault(status => !string.IsNullOrEmpty(status)) is { } error)
        {
            return new HealthProbe(name, error);
        }

        // An agent that has just started has no results, which must not count as success.
        var isPending = paths.Count == 0 || paths.Exists(results => results.Length == 0);
        return isPending ? CreatePending(name) : new HealthProbe(name, Problem: null);
    }

    /// <summary>
    /// Selects the relevant results for one address. Talos' firewall allows five pings per second from all senders together, so a lost ping
    /// is ignored if the same address responded over HTTP.
    /// </summary>
    private static LenientJson[] SelectPaths(LenientJson address) =>
        address["http"]["latency"].Number > 0
            ? [address["http"]]
            : [.. new[] { address["icmp"], address["http"] }.Where(path => path.IsObject)];
}
