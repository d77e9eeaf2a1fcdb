using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Configs;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Nodes;

/// <content>The packet filter's extension service, and how Talos mounts its config files.</content>
internal sealed partial class RehearsedNode
{
    private YamlNode? _filterDocument;

    /// <summary>The most recent agent process of this boot; null if none has started.</summary>
    public SimulatedAgent? FilterAgent { get; private set; }

    /// <summary>Whether a validator was listening on the node when the agent's files were last read.</summary>
    public bool HasValidator { get; set; }

    /// <summary>Makes the agent behave like version 0.3.1 or older, from its next start.</summary>
    public bool HasOldFilterAgent { get; set; }

    /// <summary>
    /// Restarts the filter service if its config document changed or was removed. As in Talos, adding the document does not restart a
    /// running service (Talos: controllers/runtime/extension_service.go, handleRestart).
    /// </summary>
    private void FilterMayChange()
    {
        var before = _filterDocument;
        _filterDocument = _active?.DocumentsOf("ExtensionServiceConfig").FirstOrDefault(one => one.TextAt("name") == FilterExtension.Name);
        if (
            _services.TryGetValue(FilterExtension.Service, out var service)
            && !Equals(before, _filterDocument)
            && (before is not null || !service.IsUp)
        )
        {
            RestartService(FilterExtension.Service);
        }
    }

    /// <summary>
    /// Starts or stops the simulated agent. Config files are mounted only at startup. The container's overlay lasts until a reboot, so a
    /// removed file leaves an empty mount point (Talos: system/services/extension.go).
    /// </summary>
    private void FilterServiceChanged(bool runs)
    {
        var now = _simulation.Clock.GetUtcNow();
        if (!runs)
        {
            FilterAgent?.EndedAt ??= now;
            _simulation.Agents?.Find(Info.Name)?.Stop();
        }
        else if (FilterAgent is not { EndedAt: null })
        {
            var file = FindMountedFile(FilterExtension.ConfigFile) ?? (FilterAgent?.File is null ? null : "");
            FilterAgent = SimulatedAgent.Start(file, FilterAgent, HasOldFilterAgent, now) with
            {
                StakeList = FindMountedFile(StakeList.NodePath),
                NeedsStakeKey = HasOldFilterAgent || FilterProtection.NeedsStakeKey(Booted.Filter?.ToString()),
                NeedsStakeTable = HasOldFilterAgent || FilterProtection.NeedsStakeTable(Booted.Filter?.ToString()),
            };
            _simulation.Agents?.Start(Info.Name, [.. Info.Hardware.Links.Select(link => link.Name)], file);
        }
    }

    private string? FindMountedFile(string path) =>
        _filterDocument.ItemsAt("configFiles").FirstOrDefault(file => file.TextAt("mountPath") == path).TextAt("content");

    private void FilterGoesDown()
    {
        FilterAgent = null;
        _simulation.Agents?.Remove(Info.Name);
    }
}
