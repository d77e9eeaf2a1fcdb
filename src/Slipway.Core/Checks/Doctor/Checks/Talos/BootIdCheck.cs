namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>Which boot this is.</summary>
internal sealed class BootIdCheck : NodeCheck
{
    public override string Id => "boot.id";

    public override string Why => "a changed boot id means that the node was rebooted";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        yield return subject.Seen.BootId is { Length: > 0 } id
            ? Pass("a boot id", id)
            : NotApplicable("not available: before Talos 1.14 only administrators can read it");
    }
}
