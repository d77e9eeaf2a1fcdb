using System.Globalization;

namespace Slipway.Core.Doctor.Checks.Filter;

/// <summary>The driver runs XDP in native mode at the wanted MTU.</summary>
internal sealed class LinkXdpCheck : NodeCheck
{
    public override string Id => "link.xdp";

    public override string Why =>
        "without native XDP at this MTU the filter falls back to tc, which needs several times more CPU per packet";

    public override CheckStages Stages => CheckStages.BlankMachine | CheckStages.Running;

    public override bool EndsRun => false;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (!subject.WantsXdp)
        {
            yield return NotApplicable("XDP is not used on this node");
            yield break;
        }

        foreach (var nic in subject.Nics)
        {
            var mtu = Math.Max(nic.Mtu, subject.WantedMtu ?? nic.Mtu);
            var expected = string.Create(CultureInfo.InvariantCulture, $"native XDP at MTU {mtu}");
            if (XdpDriver.Find(nic.Driver ?? "") is not { } driver)
            {
                yield return Warn(
                    expected,
                    $"driver {nic.Driver ?? "unknown"} without known native XDP support",
                    "the filter uses tc; for native XDP use a NIC with the driver mlx5, ice or bnxt",
                    nic.Name
                );
            }
            else if (!driver.Takes(mtu))
            {
                var most = driver.MaxMtu > 0 ? driver.MaxMtu : 1500;
                // The filter has a way round; Cilium's agent and a validator with AF_XDP have none.
                yield return Result(
                    false,
                    expected,
                    $"{driver.Name} supports native XDP only up to MTU {most}",
                    $"lower the MTU to {most} or less, or accept tc instead of XDP on this node",
                    nic.Name,
                    subject.NeedsXdp ? CheckOutcome.Fail : CheckOutcome.Warn
                );
            }
            else
            {
                var got = $"{driver.Name}, {(driver.Frags && mtu > driver.MaxMtu ? "in several pieces" : "in one piece")}";
                yield return driver.Note is null
                    ? Pass(expected, got, nic.Name)
                    : Warn(expected, $"{got}; {driver.Note}", "test it on this NIC before relying on it", nic.Name);
            }
        }

        if (subject.Nics.Count == 0)
        {
            yield return NotApplicable("the node's traffic uses no physical link");
        }
    }
}
