using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.Core.Evidence.Answers;

/// <summary>An agent's own status: <c>cilium-dbg status -o json</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CiliumAgentStatus
{
    /// <summary>The name of the Hubble component.</summary>
    public const string Hubble = "hubble";

    /// <summary>The name of the health check component. The agent omits it from its status when health checks are disabled.</summary>
    public const string HealthChecks = "health checks";

    /// <summary>The states of Cilium, its connection to Kubernetes, Hubble and the health checks between nodes.</summary>
    public required IReadOnlyList<ComponentState> Components { get; init; }

    /// <summary><c>True</c> if Cilium fully replaces kube-proxy.</summary>
    public string? KubeProxyReplacement { get; init; }

    public IReadOnlyList<string> Devices { get; init; } = [];

    public bool SocketLoadBalancing { get; init; }

    /// <summary><c>DSR</c>, <c>SNAT</c> or <c>Hybrid</c>.</summary>
    public string? NodePortMode { get; init; }

    /// <summary>The masquerading mode, <c>BPF</c> or <c>iptables</c>; null if masquerading is disabled.</summary>
    public string? Masquerading { get; init; }

    /// <summary>The routing mode between nodes: <c>Native</c> or <c>Tunnel</c>.</summary>
    public string? Routing { get; init; }

    /// <summary>The routing mode between pods and the NIC: <c>BPF</c> or <c>Legacy</c>.</summary>
    internal string? HostRouting { get; init; }

    /// <summary>Null when Hubble is off.</summary>
    internal HubbleBuffer? Buffer { get; init; }

    /// <summary>The devices that the bandwidth manager manages; empty if it is disabled.</summary>
    public IReadOnlyList<string> BandwidthDevices { get; init; } = [];

    /// <summary>Names of controllers whose last attempts failed.</summary>
    public IReadOnlyList<string> FailingControllers { get; init; } = [];

    /// <summary>The sections of the status that the agent marks as stale.</summary>
    public IReadOnlyList<string> Stale { get; init; } = [];

    /// <summary>Parses the status; null if the text is not a valid status.</summary>
    public static CiliumAgentStatus? Read(string text) =>
        LenientJson.Read(text, status => status["cilium"]["state"].Text is null ? null : Read(status));

    private static CiliumAgentStatus Read(LenientJson status)
    {
        var services = status["kube-proxy-replacement"];
        var masquerading = status["masquerading"];
        var isMasquerading =
            masquerading["enabled"].Flag == true
            || masquerading["enabledProtocols"]["ipv4"].Flag == true
            || masquerading["enabledProtocols"]["ipv6"].Flag == true;
        return new CiliumAgentStatus
        {
            Components =
            [
                Component("cilium", status["cilium"]),
                Component("kubernetes", status["kubernetes"]),
                Component(Hubble, status["hubble"]),
                Component(HealthChecks, status["cluster"]["ciliumHealth"]),
            ],
            KubeProxyReplacement = services["mode"].Text,
            // Cilium versions before 1.20 also report the device names in a separate list.
            Devices =
            [
                .. services["deviceList"].Items.Select(device => device["name"].Text).OfType<string>().Union(services["devices"].Texts),
            ],
            SocketLoadBalancing = services["features"]["socketLB"]["enabled"].Flag == true,
            NodePortMode = services["features"]["nodePort"]["enabled"].Flag == true ? services["features"]["nodePort"]["mode"].Text : null,
            Masquerading = isMasquerading ? masquerading["mode"].Text ?? "unknown" : null,
            Routing = status["routing"]["inter-host-routing-mode"].Text,
            HostRouting = status["routing"]["intra-host-routing-mode"].Text,
            Buffer = HubbleBuffer.Read(status["hubble"]["observer"]),
            BandwidthDevices = status["bandwidth-manager"]["enabled"].Flag == true ? [.. status["bandwidth-manager"]["devices"].Texts] : [],
            FailingControllers =
            [
                .. status["controllers"]
                    .Items.Where(controller => controller["status"]["consecutive-failure-count"].Number > 0)
                    .Select(controller => controller["name"].Text)
                    .OfType<string>(),
            ],
            Stale = [.. status["stale"].Names],
        };
    }

    private static ComponentState Component(string name, LenientJson state) => new(name, state["state"].Text, state["msg"].Text);
}

/// <param name="State"><c>Ok</c>, <c>Warning</c>, <c>Failure</c> or <c>Disabled</c>; null if the agent reports no state.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ComponentState(string Name, string? State, string? Message);

/// <summary>The state of Hubble's ring buffer, which holds the most recent flows regardless of verdict.</summary>
/// <param name="Uptime">The time since the agent started.</param>
/// <param name="IsFull">True if each new flow overwrites the oldest flow.</param>
/// <param name="Seen">The number of flows since the agent started.</param>
internal sealed partial record HubbleBuffer(TimeSpan Uptime, bool IsFull, long Seen)
{
    /// <summary>Parses the status of Hubble's observer. The agent omits numbers that are zero.</summary>
    public static HubbleBuffer? Read(LenientJson observer)
    {
        var uptime = GoDuration().Match(observer["uptime"].Text ?? "");
        if (uptime is not { Success: true, Length: > 0 } || observer["max-flows"].Number is not { } capacity)
        {
            return null;
        }

        var seconds = (Part(uptime, "h") * 3600) + (Part(uptime, "m") * 60) + Part(uptime, "s");
        var isFull = observer["current-flows"].Number >= capacity;
        return new(TimeSpan.FromSeconds(seconds), isFull, observer["seen-flows"].Number ?? 0);
    }

    private static long Part(Match duration, string unit) =>
        duration.Groups[unit] is { Success: true } digits ? long.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;

    /// <summary>Matches a Go duration such as <c>26h3m9.96s</c>. Fractions of a second are not captured.</summary>
    [GeneratedRegex(@"^((?<h>[0-9]{1,6})h)?((?<m>[0-9]{1,6})m)?((?<s>[0-9]{1,9})(\.[0-9]+)?s|[0-9.]+[mµn]s)?$")]
    private static partial Regex GoDuration();
}
