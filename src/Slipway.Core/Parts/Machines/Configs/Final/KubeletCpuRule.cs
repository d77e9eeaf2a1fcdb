using Slipway.Core.Configs.Rendering;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Checks the final kubelet config, all patches applied: a static CPU manager reserves something, and no patch gives pods a CPU that
/// the node's profile keeps for the kernel or the NIC.
/// </summary>
internal sealed class KubeletCpuRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        var policy = Find(config, "cpuManagerPolicy");
        var reserved = Find(config, "reservedSystemCPUs");
        if (
            NodeLayout.Create(request.Node).ReservedCpus is { } wanted
            && (!CpuSet.TryParse(reserved.Text() ?? "", out var found) || wanted.Except(found).Count > 0 || policy.Text() != "static")
        )
        {
            config.Error(
                config.Written(reserved, policy),
                "kubelet",
                $"the profile {request.Node.Profile} reserves CPUs {wanted}, but a patch changes kubelet's config to "
                    + $"cpuManagerPolicy {policy.Text() ?? "nothing"} and reservedSystemCPUs {reserved.Text() ?? "nothing"}",
                $"static and {wanted}",
                "remove both from the patch; the profile sets them"
            );
        }
        else if (
            policy.Text() == "static"
            && reserved is null
            && Find(config, "systemReserved.cpu") is null
            && Find(config, "kubeReserved.cpu") is null
        )
        {
            config.Warning(
                policy,
                "kubelet",
                "kubelet's static CPU manager is on, but no CPUs are reserved: Talos' defaults leave one CPU for the whole system",
                "reservedSystemCPUs",
                "a profile with cpus sets both"
            );
        }
    }

    private static YamlNode? Find(ValidationContext config, string field) =>
        config.Setting("KubeletConfig", $"config.{field}", $"machine.kubelet.extraConfig.{field}").Value;
}
