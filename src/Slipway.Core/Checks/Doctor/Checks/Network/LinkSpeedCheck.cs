namespace Slipway.Core.Doctor.Checks.Network;

/// <summary>The NICs are up, and fast enough for turbine.</summary>
internal sealed class LinkSpeedCheck : NodeCheck
{
    private const int Least = 1_000;

    private const int Wanted = 10_000;

    public override string Id => "link.speed";

    public override string Why => "a validator needs at least 1 Gbit/s, better 10; on a slower link it falls behind in its leader slots";

    public override CheckStages Stages => CheckStages.BlankMachine | CheckStages.Running;

    public override bool EndsRun => false;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var wanted = subject.IsValidator ? Wanted : Least;
        if (subject.Nics.Count == 0)
        {
            yield return NotApplicable("the node's traffic uses no physical link");
        }

        foreach (var nic in subject.Nics)
        {
            var (expected, fix) = ($"{wanted} Mbit/s", "check cable, transceiver and switch port");
            yield return !nic.Up ? Fail(expected, "the link is down", fix, nic.Name)
            : nic.SpeedMbit == 0 ? NotApplicable("the driver reports no speed (normal for virtual NICs)", nic.Name)
            : nic.SpeedMbit < Least ? Fail(expected, $"{nic.SpeedMbit} Mbit/s", fix, nic.Name)
            : Result(nic.SpeedMbit >= wanted, expected, $"{nic.SpeedMbit} Mbit/s", fix, nic.Name, CheckOutcome.Warn);
        }
    }
}
