using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Warns when a node moves from a DHCP lease to a static address without DNS or NTP servers in its config.</summary>
internal static class LeaseServersRule
{
    public static void Check(ValidationContext config, RenderRequest request)
    {
        if (request.Node.MaintenanceAddress is null)
        {
            return;
        }

        var links = request.Spec.NetworkOf(request.Node).Links;
        var settings = new ServerSettings(config.Documents, request.Spec.Talos);
        var missing = Enum.GetValues<ServerKind>().Where(kind => !settings.IsConfigured(kind)).ToList();
        if (missing.Count == 0 || links.Count == 0 || links.Any(link => link.UsesDhcp))
        {
            return;
        }

        var kinds = string.Join(" or ", missing.Select(ServerSettings.Describe));
        var defaults = string.Join(", ", missing.SelectMany(ServerSettings.GetDefaults));
        var warning = request.AtSpecKey(
            Severity.Warning,
            "nodes",
            $"the node leaves DHCP and its config sets no {kinds} servers; Talos' defaults are {defaults}",
            null,
            "if your network blocks them, add a config patch with ResolverConfig and TimeSyncConfig "
                + "(before Talos 1.12: machine.network.nameservers and machine.time.servers)"
        );
        config.Add(warning with { IsAdvice = true });
    }
}
