using Slipway.Core.Configs;
using Slipway.Core.Configs.Final;
using Slipway.Core.Installers;

namespace Slipway.Core.Doctor;

/// <summary>Builds the inputs of checks from facts that a run already has.</summary>
internal static class NodeSubjects
{
    /// <param name="stage">The stage to use, unless the node is in maintenance mode, which always counts as a blank machine.</param>
    public static NodeSubject Create(DesiredState desired, NodeSpec node, NodeObservation seen, CheckStages stage)
    {
        var config = ConfigPlanner.Wanted(desired, node, seen, desired.Configs[node.Name]).Reveal();
        var intent = NodeIntentReader.Read(config);
        var image = NodeImage.Select(desired.Spec, node);
        return CreateWithoutIntent(desired, node, seen, stage) with
        {
            Intent = intent with
            {
                KernelArguments = [.. image.KernelArguments.Union(intent.KernelArguments)],
                Extensions = image.Extensions,
            },
            ConfigChanges =
                (stage & CheckStages.Running) != 0 && ConfigPlanner.Start(seen, new Sensitive(config)) is { } live
                    ? CountChanges(seen, live, config)
                    : null,
        };
    }

    /// <summary>Creates the subject for checks that do not read the config, which takes long to parse for many nodes.</summary>
    public static NodeSubject CreateWithoutIntent(DesiredState desired, NodeSpec node, NodeObservation seen, CheckStages stage) =>
        new()
        {
            Spec = desired.Spec,
            Node = node,
            Seen = seen,
            Intent = NodeIntent.Nothing,
            SecretPlaces = desired.SecretPlaces,
            EncryptionNeedsSecureBoot = DiskKeyRules.NeedsSecureBoot(desired.Configs[node.Name].Reveal()),
            Stage = StageOf(seen, stage),
        };

    private static int CountChanges(NodeObservation seen, string live, string wanted) =>
        ConfigDiff.Between(live, wanted).Count is > 0 and var count && !ImplicitSettings.AreOnlyDifference(seen, live, wanted) ? count : 0;

    /// <summary>Creates the subject for a node without a spec, which is checked against its own config.</summary>
    public static NodeSubject Create(NodeSpec node, NodeObservation seen) =>
        new()
        {
            Node = node,
            Seen = seen,
            Intent = seen.Config is { } config ? NodeIntentReader.Read(config.Reveal()) : NodeIntent.Nothing,
            Stage = StageOf(seen, CheckStages.LiveNode),
        };

    private static CheckStages StageOf(NodeObservation seen, CheckStages stage) =>
        seen.Mode == NodeMode.Maintenance ? CheckStages.BlankMachine : stage;
}
