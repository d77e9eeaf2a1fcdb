using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades.Effects;
using Slipway.MachineConfig;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Keeps what a node had and gets, for whoever wonders later. The secrets have one home, and it is not here.
/// </summary>
internal sealed class ConfigRecord(DesiredState desired, UpgradeFile upgrades, EffectRecorder effects)
{
    public static ConfigRecord For(RunContext run) => new(run.Wanted, new(run.Folder), run.Effects);

    /// <returns>The config that the node gets.</returns>
    public Sensitive Keep(NodeSpec node, NodeObservation before)
    {
        var config = desired.Configs[node.Name];
        FormerFiles.KeepConfig(effects, before);
        Keep($"{node.Name}.before.yaml", before.Config);
        Keep($"{node.Name}.after.yaml", config);
        if (before.Mode == NodeMode.Maintenance && NodeImage.Select(desired.Spec, node) is { Archive: not null } image)
        {
            // Afterwards nothing else tells a node that still has to be upgraded from one that was.
            upgrades.Note(node.Name, new UpgradeRecord(image.Reference, WrittenIn: null));
        }

        return config;
    }

    private void Keep(string name, Sensitive? config)
    {
        if (config is not null)
        {
            effects.Keep($"configs/{name}", ConfigRedactor.Redact(config.Reveal()));
        }
    }
}
