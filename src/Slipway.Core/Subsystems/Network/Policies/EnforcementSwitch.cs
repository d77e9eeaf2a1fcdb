using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Policies;

/// <summary>
/// Commands that run in a Cilium agent's container to enforce the node's policies temporarily, or to return to audit mode. An agent that
/// restarts reverts to the cluster-wide mode (Cilium: endpoint option PolicyAuditMode).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EnforcementSwitch
{
    /// <summary>The name of the script in the container's process list.</summary>
    public const string Name = "slipway-policy-trial";

    // The revert timer is detached, so it survives this command, its connection and its caller. It starts before enforcement does, retries
    // until it succeeds, and does nothing if a later trial has started.
    private const string Script = """
        file=/tmp/slipway-policy-trial
        echo "$3" > $file && setsid -f bash -c '
          sleep "$1"
          [ "$(cat "$3")" = "$2" ] && until cilium-dbg endpoint config "$0" PolicyAuditMode=Enabled; do sleep 2; done
        ' "$1" "$2" "$3" $file </dev/null >/dev/null 2>&1 || exit
        cilium-dbg endpoint config "$1" PolicyAuditMode=Disabled
        """;

    /// <param name="endpoint">The ID of the host endpoint.</param>
    /// <param name="length">The time after which the node reverts to audit mode.</param>
    /// <param name="trial">A unique identifier of this trial.</param>
    public static IReadOnlyList<string> Begin(long endpoint, TimeSpan length, string trial) =>
        [
            "bash",
            "-c",
            Script,
            Name,
            endpoint.ToString(CultureInfo.InvariantCulture),
            length.TotalSeconds.ToString(CultureInfo.InvariantCulture),
            trial,
        ];

    /// <summary>Enables audit mode for all endpoints of the agent: the host endpoint and those of current and future pods.</summary>
    public static IReadOnlyList<string> EndAll { get; } = ["cilium-dbg", "config", "PolicyAuditMode=Enabled"];

    /// <summary>Returns an endpoint to audit mode without waiting for the timer.</summary>
    public static IReadOnlyList<string> End(long endpoint) =>
        ["cilium-dbg", "endpoint", "config", endpoint.ToString(CultureInfo.InvariantCulture), "PolicyAuditMode=Enabled"];
}
