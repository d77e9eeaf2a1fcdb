using System.Globalization;

namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>The node's clock: its sync status, and its offset from its time server.</summary>
internal sealed class TimeCheck : NodeCheck
{
    private static readonly TimeSpan Tolerable = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan Bad = TimeSpan.FromSeconds(2);

    public override string Id => "time.sync";

    public override string Why => "etcd bootstraps only with a synchronized clock, and certificates and validator votes depend on it";

    public override CheckStages Stages => CheckStages.BeforeChange | CheckStages.Running;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        const string fix = "check that the node reaches its NTP servers";
        if (subject.Seen.TimeSynced is not { } synced)
        {
            yield return Unknown("the node does not report it");
            yield break;
        }

        // Before a change it is only told: the run itself waits for it where it must.
        yield return Result(
            synced,
            "in sync",
            synced ? "in sync" : "not in sync yet",
            $"bootstrap waits until the clock is synchronized; {fix}",
            otherwise: subject.Stage == CheckStages.BeforeChange ? CheckOutcome.Warn : CheckOutcome.Fail
        );
        if (!subject.Runs)
        {
            yield break;
        }

        if (subject.Detail.Clock is not { } clock)
        {
            yield return Unknown("the node could not query its time server", "offset");
            yield break;
        }

        var offset = (clock.Local - clock.Remote).Duration();
        var got = string.Create(CultureInfo.InvariantCulture, $"{offset.TotalMilliseconds:0.#} ms off {clock.Server}");
        yield return offset >= Bad
            ? Fail("within 100 ms of its server", got, fix, "offset")
            : Result(offset <= Tolerable, "within 100 ms of its server", got, fix, "offset", CheckOutcome.Warn);
    }
}
