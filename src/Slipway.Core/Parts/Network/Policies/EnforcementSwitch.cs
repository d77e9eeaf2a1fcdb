using System.ComponentModel;
using System.Globalization;

namespace Slipway.Core.Policies;

/// <summary>
/// Commands for a Cilium agent's container that enforce the policies of its node for a while, or end that. An agent that restarts goes back
/// to the mode of the whole cluster (Cilium: endpoint option PolicyAuditMode).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EnforcementSwitch
{
    /// <summary>Name of the script, as the container's list of processes shows it.</summary>
    public const string Name = "slipway-policy-trial";

    // The timer outlives this command, its connection and whoever started it. It is set before anything changes, goes on until it has
    // worked, and gives way to the timer of a later trial.
    private const string Script = """
        file=/tmp/slipway-policy-trial
        echo "$3" > $file && setsid -f bash -c '
          sleep "$1"
          [ "$(cat "$3")" = "$2" ] && until cilium-dbg endpoint config "$0" PolicyAuditMode=Enabled; do sleep 2; done
        ' "$1" "$2" "$3" $file </dev/null >/dev/null 2>&1 || exit
        cilium-dbg endpoint config "$1" PolicyAuditMode=Disabled
        """;

    /// <param name="endpoint">Number of the node's own endpoint.</param>
    /// <param name="length">After this the policies only count again.</param>
    /// <param name="trial">Another text for each trial.</param>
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

    /// <summary>For all endpoints of the agent: the node's own and those of its pods, also of pods that are yet to come.</summary>
    public static IReadOnlyList<string> EndAll { get; } = ["cilium-dbg", "config", "PolicyAuditMode=Enabled"];

    /// <summary>Before the timer does it.</summary>
    public static IReadOnlyList<string> End(long endpoint) =>
        ["cilium-dbg", "endpoint", "config", endpoint.ToString(CultureInfo.InvariantCulture), "PolicyAuditMode=Enabled"];
}
