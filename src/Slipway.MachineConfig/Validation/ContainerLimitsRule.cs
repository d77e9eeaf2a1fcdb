using System.Globalization;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>
/// Reports resource limits that prevent all containers from starting. setrlimit(2) returns EPERM for an open file limit above fs.nr_open,
/// even for root, and EINVAL for a soft limit above the hard limit.
/// </summary>
internal static class ContainerLimitsRule
{
    /// <summary>The Linux default (fs/file.c, sysctl_nr_open), which Talos does not change.</summary>
    private const ulong DefaultOpenFiles = 1_048_576;

    public static void Check(ValidationContext context)
    {
        var setting = context
            .Documents.Where(document => document.Kind == "SysctlConfig")
            .Select(document => OpenFiles(document.Root.Find("params")))
            .LastOrDefault(node => node is not null)
            ?? OpenFiles(context.Find("machine.sysctls"));
        var most = setting is null ? DefaultOpenFiles : Number(setting);
        foreach (var (type, limit) in Limits(context))
        {
            var soft = Number(limit.Find("soft"));
            var hard = Number(limit.Find("hard"));
            if (type == "RLIMIT_NOFILE" && (hard > most || soft > most))
            {
                var larger = hard > soft ? hard : soft;
                var told = setting is null ? $"{most}, Linux' default" : $"{most},{context.PlaceOf(setting)}";
                context.Error(
                    context.Written(limit, setting),
                    "process.rlimits",
                    $"no container can start: RLIMIT_NOFILE {larger} is above fs.nr_open ({told})",
                    $"at most {most}",
                    "raise fs.nr_open, or lower the limit"
                );
            }
            else if (soft > hard)
            {
                context.Error(
                    limit,
                    "process.rlimits",
                    $"no container can start: the soft {type} {soft} is above the hard one, {hard}",
                    $"soft at most {hard}"
                );
            }
        }
    }

    /// <summary>Returns the last limit of each type, because runc applies the limits in order.</summary>
    private static IEnumerable<(string? Type, YamlMappingNode Limit)> Limits(ValidationContext context) =>
        context
            .Documents.Where(document => document.Kind == "CRIBaseRuntimeSpecConfig")
            .Select(document => document.Root.Find("overrides"))
            .Prepend(context.Find("machine.baseRuntimeSpecOverrides"))
            .Select(spec => ((spec as YamlMappingNode)?.Find("process") as YamlMappingNode)?.Find("rlimits"))
            .OfType<YamlSequenceNode>()
            .SelectMany(list => list.Children.OfType<YamlMappingNode>())
            .GroupBy(limit => limit.Find("type").Text())
            .Select(same => (same.Key, same.Last()));

    /// <summary>Finds fs.nr_open, whose key may be written with a dot or a slash.</summary>
    private static YamlNode? OpenFiles(YamlNode? parameters) =>
        parameters is YamlMappingNode map ? map.Find("fs.nr_open") ?? map.Find("fs/nr_open") : null;

    private static ulong? Number(YamlNode? node) =>
        ulong.TryParse(node.Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
