namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>A Talos that Slipway speaks, and of the line that configs are written for.</summary>
internal sealed class TalosVersionCheck : NodeCheck
{
    public override string Id => "talos.version";

    public override string Why => "each Talos version has its own config format, and nodes reject unknown documents";

    public override CheckStages Stages => CheckStages.Always;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var blank = subject.Stage == CheckStages.BlankMachine;
        if (subject.Seen.Talos is not { } version)
        {
            yield return Unknown("the node does not report its version");
        }
        else if (version.Major != 1 || version.Minor is < 10 or > 14)
        {
            yield return Fail("1.10 to 1.14", version.ToString(), "boot the machine from an image of a supported version");
        }
        else if (subject.WantedTalos is not { } wanted)
        {
            yield return Pass("1.10 to 1.14", version.ToString());
        }
        else if (subject.Stage == CheckStages.BeforeChange)
        {
            // The run itself upgrades an installed node.
            yield return Pass(wanted.ToString(), version.ToString());
        }
        else if (version.Line != wanted.Line)
        {
            var fix =
                !blank ? "'slipway up' upgrades it; or change talos.version"
                : subject.Seen.Boot is not null
                    ? $"the machine was wiped and keeps its Talos: boot it from an image of {wanted.Line}, "
                        + $"or set this node's talos.version and installer to {version} until it has joined"
                : "boot the machine from an image with the spec's version, or change talos.version";
            yield return blank && version < wanted
                ? Fail(wanted.Line, version.ToString(), fix)
                : Warn(wanted.Line, version.ToString(), fix);
        }
        else
        {
            // A run installs the version of the spec; only a node that is looked at for its own sake is late with it.
            yield return Result(
                version == wanted || blank,
                wanted.ToString(),
                version.ToString(),
                "'slipway up' upgrades it; or change talos.version",
                otherwise: CheckOutcome.Warn
            );
        }
    }
}
