using Slipway.Core.Failures;
using Slipway.Core.Refusals;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Tests.Checks.Verdicts;

public sealed class AdviceCheckTests
{
    private static readonly AdvisedCommand s_reprovision = AdvisedCommand.Reprovision("w1", needsFingerprint: false);

    private static readonly NextStep s_setDisk = NextStep.Do(
        new ManualStep.EditSpec("w1", "install", null),
        "set the disk, then run",
        AdvisedCommand.Up
    );

    [Fact]
    public void Only_the_refused_option_of_a_choice_is_replaced()
    {
        var advice = NextStep.Do(new ManualStep.PowerOn("w1"), "start w1").Or(new("or run", s_reprovision)).After("w1 is down");

        var corrected = Refusing((s_reprovision, s_setDisk)).Correct(advice);

        Assert.Equal(
            "w1 is down; start w1; 'slipway reprovision w1' would be refused: harmful; set the disk, then run 'slipway up'",
            $"{corrected}"
        );
        Assert.Equal([new ManualStep.PowerOn("w1"), s_setDisk.Manual], corrected.Options.Select(option => option.Manual));
    }

    [Fact]
    public void A_way_out_that_two_options_share_is_printed_once()
    {
        var reset = AdvisedCommand.ResetNode("w1");
        var advice = NextStep.Run(s_reprovision).Or(new("or run", reset));

        var corrected = Refusing((s_reprovision, s_setDisk), (reset, s_setDisk)).Correct(advice);

        Assert.Equal("'slipway reprovision w1' would be refused: harmful; set the disk, then run 'slipway up'", $"{corrected}");
    }

    [Fact]
    public void A_way_out_is_checked_too()
    {
        var check = Refusing((AdvisedCommand.Up, NextStep.Run(s_reprovision)), (s_reprovision, s_setDisk));

        var option = Assert.Single(check.Correct(NextStep.Run(AdvisedCommand.Up)).Options);

        Assert.Equal((s_setDisk.Manual, AdvisedCommand.Status), (option.Manual, option.Command));
    }

    [Fact]
    public void An_edit_that_fixes_the_refusal_keeps_its_command() =>
        Assert.Equal(s_setDisk, Refusing((AdvisedCommand.Up, s_setDisk)).Correct(s_setDisk));

    [Fact]
    public void Commands_that_wait_for_each_other_end_the_check()
    {
        var check = Refusing((AdvisedCommand.Up, NextStep.Run(s_reprovision)), (s_reprovision, NextStep.Run(AdvisedCommand.Up)));

        Assert.Equal(AdvisedCommand.Up, check.Correct(NextStep.Run(AdvisedCommand.Up)).Command);
    }

    private static AdviceCheck Refusing(params (AdvisedCommand Command, NextStep WayOut)[] refusals) =>
        new(command =>
            [.. refusals.Where(one => one.Command == command).Select(one => new ChangeRefusal([], "harmful", "", "", one.WayOut))]
        );
}
