using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Configs;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Nodes;

/// <content>The service of the packet filter, and how Talos gives it its files.</content>
internal sealed partial class RehearsedNode
{
    private YamlNode? _filterDocument;

    /// <summary>The newest process of this boot; null when there was none.</summary>
    public SimulatedAgent? FilterAgent { get; private set; }

    /// <summary>Whether a validator listened on the node when the agent's files were last asked for.</summary>
    public bool HasValidator { get; set; }

    /// <summary>Makes the agent behave as those up to version 0.3.1, from its next start on.</summary>
    public bool HasOldFilterAgent { get; set; }

    /// <summary>
    /// Talos restarts the service when its document changes or goes, but leaves a running one alone when the document is new (Talos:
    /// controllers/runtime/extension_service.go, handleRestart).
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
    /// Files are mounted only at a start. The container's overlay lasts until a reboot, and keeps the empty mount point of an earlier
    /// start (Talos: system/services/extension.go).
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
