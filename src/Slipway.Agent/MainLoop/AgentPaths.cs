namespace Slipway.Agent.Running;

/// <summary>Files and folders of the agent. The defaults are those of the system extension.</summary>
internal sealed record AgentPaths
{
    public static string Version { get; } = typeof(AgentPaths).Assembly.GetName().Version?.ToString(3) ?? "0";

    public string Config { get; init; } = "/usr/local/etc/slipway/xdp.json";

    public string Object { get; init; } = "/usr/lib/slipway/solana_xdp.bpf.o";

    /// <summary>The directory on bpffs for pinned programs and maps.</summary>
    public string Pins { get; init; } = "/sys/fs/bpf/slipway";

    /// <summary>The directory for state that survives a reboot: the last valid configuration and stake table.</summary>
    public string State { get; init; } = "/var/lib/slipway/xdp";

    public string KeptConfig => Path.Combine(State, "xdp.json");

    public string KeptStake => Path.Combine(State, "stake.json");

    /// <summary>The file with the original interrupt and queue affinity settings. A reboot resets both the file and the settings.</summary>
    public string AffinityMemory { get; init; } = "/run/slipway/xdp/affinity.json";
}
