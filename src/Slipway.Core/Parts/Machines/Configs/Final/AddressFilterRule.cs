using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Kubelet and etcd take those of the node's addresses that pass a filter. Where none does, Talos waits for one for ever, and what runs
/// goes on until the next boot (Talos: internal/app/machined/pkg/controllers/k8s/nodeip.go and etcd/spec.go).
/// </summary>
internal sealed class AddressFilterRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        Filter(config.Setting("KubeNodeConfig", "nodeIP.validSubnets", "machine.kubelet.nodeIP.validSubnets"), "kubelet");
        if (config.IsControlPlane)
        {
            Filter((config.Find("cluster.etcd.advertisedSubnets"), "cluster.etcd.advertisedSubnets"), "etcd");
            Filter((config.Find("cluster.etcd.listenSubnets"), "cluster.etcd.listenSubnets"), "etcd");
        }

        void Filter((YamlNode? Value, string Path) setting, string service)
        {
            List<string> subnets = [.. (setting.Value as YamlSequenceNode ?? []).Select(item => item.Text()).OfType<string>()];
            var known = NodeNetworks
                .Collect([request.Node])
                .Concat(NodeAddressRule.StaticAddresses(config).Select(Cidrs.Single).OfType<string>());
            // A node that the spec has by its name may have any address.
            if (subnets.Count == 0 || Cidrs.Single(request.Node.Address) is null || known.Any(address => Passes(address, subnets)))
            {
                return;
            }

            var message =
                $"{service} would find no address to use, and not start after the next boot: no address of the node passes "
                + string.Join(", ", subnets);
            const string expected = "a subnet with the node's address";
            if (request.Node.Interface is null)
            {
                // Every link asks for an address then, and the spec knows one of them.
                config.Warning(
                    setting.Value,
                    setting.Path,
                    $"{message}, as far as the spec knows",
                    expected,
                    "name the node's interface in the spec"
                );
            }
            else
            {
                config.Error(
                    setting.Value,
                    setting.Path,
                    message,
                    expected,
                    "a subnet with ! takes away from those before it, and adds none"
                );
            }
        }
    }

    /// <summary>Goes through the list as Talos does: each subnet adds addresses, or with <c>!</c> takes them away again.</summary>
    private static bool Passes(string address, IEnumerable<string> subnets)
    {
        var passes = false;
        foreach (var subnet in subnets)
        {
            if (
                Cidrs.TryParse(subnet.TrimStart('!'), out var outer)
                && Cidrs.TryParse(address, out var inner)
                && Cidrs.Contains(outer, inner)
            )
            {
                passes = !subnet.StartsWith('!');
            }
        }

        return passes;
    }
}
