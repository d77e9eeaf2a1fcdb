using System.Globalization;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Checks whether runc can set the resource limits that a config gives every container. setrlimit(2) rejects an open file limit above
/// fs.nr_open, and a soft limit above the hard limit. A node accepts such a config, but then cannot start any pod.
/// </summary>
internal static class ContainerLimits
{
    private const string OpenFiles = "RLIMIT_NOFILE";

    /// <summary>In the order of their numbers in asm-generic/resource.h.</summary>
    private static readonly string[] s_types =
    [
        "RLIMIT_CPU",
        "RLIMIT_FSIZE",
        "RLIMIT_DATA",
        "RLIMIT_STACK",
        "RLIMIT_CORE",
        "RLIMIT_RSS",
        "RLIMIT_NPROC",
        OpenFiles,
        "RLIMIT_MEMLOCK",
        "RLIMIT_AS",
        "RLIMIT_LOCKS",
        "RLIMIT_SIGPENDING",
        "RLIMIT_MSGQUEUE",
        "RLIMIT_NICE",
        "RLIMIT_RTPRIO",
        "RLIMIT_RTTIME",
    ];

    /// <summary>Returns runc's error message; null if containers can start.</summary>
    public static string? Problem(NodeConfig config)
    {
        var sysctls = config.Sysctls.ToDictionary(pair => pair.Key.Replace('/', '.'), pair => pair.Value);
        var mostFiles = Number(sysctls.GetValueOrDefault("fs.nr_open")) ?? 1_048_576;
        foreach (var limit in config.ResourceLimits)
        {
            var type = limit.TextAt("type");
            var soft = Number(limit.TextAt("soft")) ?? 0;
            var hard = Number(limit.TextAt("hard")) ?? 0;
            var refusal =
                soft > hard ? "invalid argument"
                : type == OpenFiles && hard > mostFiles ? "operation not permitted"
                : null;
            if (refusal is not null)
            {
                return "runc create failed: unable to start container process: error setting rlimits for ready process: "
                    + $"error setting rlimit type {Array.IndexOf(s_types, type)}: {refusal}";
            }
        }

        return null;
    }

    private static ulong? Number(string? text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
