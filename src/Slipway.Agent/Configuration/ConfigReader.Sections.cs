using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.Json;
using Slipway.Agent.Affinity;
using Slipway.Xdp.Limits;

namespace Slipway.Agent.Configuration;

/// <summary>Reads the sections that configure the agent's tasks other than filtering.</summary>
internal static partial class ConfigReader
{
    private const int MaxCpus = 1024;

    private static StakeConfig Stake(ConfigSection section)
    {
        var defaults = new StakeConfig();
        section.RequireOneOf("rpc", "file");
        section.Ignore("identity", "the validator on the node tells its identity");
        section.Ignore("cache", "the last stake is kept in the agent's state folder");
        return new StakeConfig
        {
            Rpc = section.Value<Uri?>("rpc", null, TryRpc),
            File = section.Value<string?>("file", null, TryPath),
            Refresh = section.Seconds("refreshSeconds", defaults.Refresh, 1, 3600),
            Timeout = section.Seconds("timeoutSeconds", defaults.Timeout, 1, 300),
            MinimumSol = section.Long("minimumSol", defaults.MinimumSol, 0, 1_000_000_000),
        };
    }

    private static bool TryRpc(ConfigValue value, out Uri? result)
    {
        const string Expected =
            "a URL such as https://api.mainnet-beta.solana.com, or http://127.0.0.1:8899 for the validator on this node";
        if (
            !Uri.TryCreate(value.Text, UriKind.Absolute, out result)
            || result.Scheme is not ("https" or "http")
            || result.UserInfo.Length > 0
            || result.Fragment.Length > 0
        )
        {
            // Do not quote the value, because it may contain an API key.
            value.Report("found no URL of an RPC", Expected);
            return false;
        }

        if (result.Scheme == "http" && !StakeConfig.IsLoopback(result))
        {
            value.Report($"found http to {result.Host}, where anybody on the way could change the answer", Expected, "write https");
        }

        return true;
    }

    private static MetricsConfig Metrics(ConfigSection section)
    {
        var socket = section.Value<string?>("socket", null, TryPath);
        var listen = section.Value("listen", socket is null ? new MetricsConfig().Listen : null, TryEndPoint);
        if (socket is not null && listen is not null)
        {
            section.Report("both listen and socket are set", "one of them");
        }

        return new MetricsConfig { Socket = socket, Listen = listen };
    }

    /// <summary>Parses the listen address. "none" disables the endpoint, whereas an absent key selects the default.</summary>
    private static bool TryEndPoint(ConfigValue value, out IPEndPoint? result)
    {
        result = null;
        return value.Text == "none"
            || TryEndPoint(value.Text, out result)
            || value.Refuse("an address and a port such as 127.0.0.1:9810, or \"none\"");
    }

    private static bool TryEndPoint(string text, out IPEndPoint? result)
    {
        var colon = Math.Max(text.LastIndexOf(':'), 0);
        result =
            PortRange.TryPort(text[colon..].TrimStart(':'), out var port)
            && Addresses.TryParse(text[..colon].Trim('[', ']'), out var address)
                ? new IPEndPoint(address, port)
                : null;
        return result is not null;
    }

    private static AuditConfig Audit(ConfigSection section)
    {
        var defaults = new AuditConfig();
        return new AuditConfig
        {
            Path = section.Value<string>("path", defaults.Path, TryPath),
            LinesPerSecond = section.Integer("linesPerSecond", defaults.LinesPerSecond, 1, 10_000),
            MaxBytes = section.Long("maxBytes", defaults.MaxBytes, 4096, 1L << 32),
            Files = section.Integer("files", defaults.Files, 1, 100),
        };
    }

    private static AffinityConfig Affinity(ConfigSection section)
    {
        // Accept and ignore this key: earlier releases wrote it, and a node's agent is upgraded before its config.
        _ = section.Find("napi");
        return new()
        {
            Irq = Cpus(section, "irq"),
            Rps = Cpus(section, "rps"),
            Xps = Cpus(section, "xps"),
            ThreadedNapi = section.Boolean("threadedNapi"),
        };
    }

    private static QuarantineConfig Quarantine(ConfigSection section)
    {
        section.Require("cpus");
        var cpus = Cpus(section, "cpus");
        if (cpus.Count > QuarantineConfig.MaxCpus)
        {
            section.Report($"{cpus.Count} CPUs are named", $"at most {QuarantineConfig.MaxCpus}");
        }

        return new QuarantineConfig
        {
            Cpus = cpus,
            Queue = section.Integer("queue", 512, 8, 16_384),
            PacketsPerSecond = section.Integer("packetsPerSecond", 0, 10, 1_000_000) is > 0 and var rate ? rate : null,
        };
    }

    private static IReadOnlyList<int> Cpus(ConfigSection section, string key) => section.Value<IReadOnlyList<int>>(key, [], TryCpus);

    /// <summary>A list of numbers, or a kernel CPU list such as "0-3,8".</summary>
    private static bool TryCpus(ConfigValue value, out IReadOnlyList<int> result)
    {
        var isList = value.Json.ValueKind == JsonValueKind.Array;
        var text = isList ? string.Join(',', value.Json.EnumerateArray().Select(cpu => cpu.GetRawText())) : value.Text;
        var isValid = CpuSet.TryParse(text.Trim(), out var cpus, MaxCpus) || (isList && text.Length == 0);
        result = cpus.Cpus;
        return isValid || value.Refuse($"CPUs below {MaxCpus}, as \"2-3,8\" or [2, 3, 8]");
    }

    private static MarksConfig Marks(ConfigSection section) =>
        new()
        {
            Dscp = LimitTable
                .Groups.Select(group => (Group: group, Dscp: section.Integer($"{EnumNames.Format(group)}Dscp", -1, 0, 63)))
                .Where(mark => mark.Dscp >= 0)
                .ToDictionary(mark => mark.Group, mark => mark.Dscp),
            Metadata = section.Boolean("metadata") ?? false,
        };

    private static StatusConfig Status(ConfigSection section)
    {
        var defaults = new StatusConfig();
        return new StatusConfig
        {
            Folder = section.Value<string>("folder", defaults.Folder, TryPath),
            Every = section.Seconds("everySeconds", defaults.Every, 1, 3600),
        };
    }

    private static bool TryPath(ConfigValue value, [MaybeNullWhen(false)] out string result)
    {
        result = value.Text;
        return (result.StartsWith('/') && result.Length < 4096 && !result.Split('/').Contains("..") && !result.Any(char.IsControl))
            || value.Refuse("an absolute path without ..");
    }
}
