using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Tests.Engine.Rollout;

namespace Slipway.Core.Tests.Operations.Restore;

public sealed class RestoreModesTests
{
    private static readonly RestoreRecord s_wiped = new(RestoreStage.Wiped, default, "cp1", "etcd.db", "sum");
    private static readonly RestoreRequest s_request = new(new EtcdSnapshot("etcd.db", 0, "sum", "today", []), []) { StartNode = "cp1" };
    private static readonly EtcdHealth s_waiting = new(EtcdAnswers.Parse("starting starting"), Members: null);

    [Fact]
    public void The_wipe_is_skipped_only_while_all_control_planes_wait_for_the_same_snapshot()
    {
        var oneHasData = s_waiting with { Nodes = EtcdAnswers.Parse("starting leaderless") };

        Assert.Equal(RestoreMode.SkipWipe, RestoreModes.Decide(s_request, s_wiped, s_waiting));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request, s_wiped, oneHasData));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request with { Survivors = ["cp2"] }, s_wiped, s_waiting));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request with { StartNode = "cp2" }, s_wiped, s_waiting));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request, s_wiped with { Stage = RestoreStage.Wiping }, s_waiting));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request, s_wiped with { HasExpired = true }, s_waiting));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request, s_wiped with { Sha256 = "other" }, s_waiting));
    }

    [Fact]
    public void A_restore_is_not_resumed_in_a_later_outage()
    {
        AssertRefused(last: null);
        AssertRefused(s_wiped with { Stage = RestoreStage.Finished });
        AssertRefused(s_wiped with { HasExpired = true });
        AssertRefused(s_wiped, survivors: "cp2");

        static void AssertRefused(RestoreRecord? last, params string[] survivors)
        {
            var resume = s_request with { File = null, Resumes = true, Survivors = survivors };
            var error = Assert.Throws<SlipwayException>(() => RestoreModes.Decide(resume, last, s_waiting));
            Assert.Contains("no interrupted restore is waiting", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_restore_that_old_members_have_undone_is_repeated_in_full()
    {
        var nodes = EtcdAnswers.Parse("up up");
        var members = EtcdAnswers.ListMembers(nodes);
        var health = new EtcdHealth(nodes.ConvertAll(node => node with { Members = members }), members);

        Assert.Equal(RestoreMode.FinishOnly, RestoreModes.Decide(s_request, s_wiped, health));
        Assert.Equal(RestoreMode.Full, RestoreModes.Decide(s_request, s_wiped with { PreviousMembers = ["cp2"] }, health));
    }
}
