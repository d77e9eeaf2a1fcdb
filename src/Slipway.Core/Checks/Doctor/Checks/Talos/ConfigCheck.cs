namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>The saved machine config is the one that the spec gives.</summary>
internal sealed class ConfigCheck : NodeCheck
{
    public override string Id => "node.config";

    public override string Why => "the checks below compare the node with the spec; they can fail when the node has an old config";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        yield return subject.ConfigChanges switch
        {
            null when subject.Spec is null => NotApplicable("no spec to compare with"),
            null => Unknown("no permission to read the node's machine config"),
            0 => Pass("the config from the spec", "the same"),
            var changes => Warn(
                "the config from the spec",
                $"{changes} {(changes == 1 ? "setting differs" : "settings differ")}",
                "'slipway plan' shows them, 'slipway up' applies them"
            ),
        };
    }
}
