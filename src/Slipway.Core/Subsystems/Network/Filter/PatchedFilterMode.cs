using Slipway.Core.Layouts;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Filter;

/// <summary>
/// Warns if a config patch replaces the agent's whole settings file, so that xdp.mode has no effect. An import may create such a patch.
/// </summary>
internal static class PatchedFilterMode
{
    public static void Check(ValidationContext config, ClusterSpec spec, NodeSpec node)
    {
        var content = FilterSettings.FindFile(config.Documents);
        if (content is null || config.IsGenerated(content) || !AgentConfigJson.IsRendered(spec, node))
        {
            return;
        }

        var wanted = spec.Xdp.Mode.ToString().ToLowerInvariant();
        if (FilterSettings.ReadMode(config.Documents)?.ToString().ToLowerInvariant() is { } mode && mode != wanted)
        {
            config.Warning(
                content,
                "configFiles",
                $"this file replaces Slipway's, so the filter stays in mode {mode} although xdp.mode is {wanted}",
                hint: "change the mode here too, or remove the file; it also keeps the spec's ports and addresses from the filter"
            );
        }
    }
}
