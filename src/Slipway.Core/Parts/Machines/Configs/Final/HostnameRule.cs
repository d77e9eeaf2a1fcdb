using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// A node has one name: in the spec, as a machine, in etcd and in Kubernetes. A machine that registers by another name is waited for in
/// vain, and can only be renamed by a reset.
/// </summary>
internal sealed class HostnameRule : IFinalConfigRule
{
    private const string MadeUp = "a generated name";

    public void Check(ValidationContext config, RenderRequest request)
    {
        var name = request.Node.Name;
        var (hostname, path) = config.Setting("HostnameConfig", "hostname", "machine.network.hostname");
        // Beside a name Talos takes no other "auto" than off.
        if (
            config.Find("HostnameConfig", "auto") is { } auto
            && !config.IsGenerated(auto)
            && !"off".Equals(auto.Text(), StringComparison.OrdinalIgnoreCase)
        )
        {
            Refuse(auto, "HostnameConfig.auto", MadeUp);
        }
        else if (!name.Equals(hostname.Text()?.Split('.')[0], StringComparison.OrdinalIgnoreCase))
        {
            // Of a domain name Talos registers what is before the first dot.
            Refuse(hostname, path, hostname.Text() ?? MadeUp);
        }

        var (flag, flagPath) = config.Setting(
            "KubeletConfig",
            "extraArgs.hostname-override",
            "machine.kubelet.extraArgs.hostname-override"
        );
        if (flag is not null && flag.Text() != name)
        {
            Refuse(flag, flagPath, flag.Text() ?? MadeUp);
        }

        void Refuse(YamlNode? at, string place, string found) =>
            config.Error(
                at,
                place,
                $"the machine would register as {found} instead of its name in the spec",
                "the node's name in the spec",
                "remove it from the patch; to rename the machine, change the node's name in the spec"
            );
    }
}
