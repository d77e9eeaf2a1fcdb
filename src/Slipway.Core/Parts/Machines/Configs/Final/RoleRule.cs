using Slipway.Core.Configs.Rendering;
using Slipway.Core.Identity;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>A control plane that a patch turned into a worker never joins etcd, and the run waits for it until its timeout.</summary>
internal sealed class RoleRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        var expected = NodeIdentityCheck.TalosName(request.Node.Role);
        if (config.MachineType == expected || (request.Node.Role == NodeRole.ControlPlane && config.IsControlPlane))
        {
            return;
        }

        config.Error(
            config.Find("machine.type"),
            "machine.type",
            $"{request.Node.Name} would become "
                + $"{(config.MachineType is { Length: > 0 } type ? $"a {type}" : "a machine without a role")}, but it is a "
                + $"{expected} in the spec",
            expected,
            "remove machine.type from the patch, or change the node's role in the spec"
        );
    }
}
