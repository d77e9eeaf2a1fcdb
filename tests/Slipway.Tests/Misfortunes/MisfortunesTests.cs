using System.Diagnostics;

namespace Slipway.Tests.Misfortunes;

/// <summary>Starts tests/Slipway.Misfortunes, which needs a process of its own. Its subclasses run side by side.</summary>
public abstract class MisfortunesTests
{
    private protected static async Task PlayAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Slipway.Misfortunes"), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // With more than 32 processors the thread pool has several queues, whose order depends on time.
            Environment = { ["DOTNET_PROCESSOR_COUNT"] = "2" },
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        var error = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);

        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(process.ExitCode == 0, await output + await error);
        var expected = arguments[0] switch
        {
            "--seed" => "somebody edits a sysctl",
            "--conditions" => "47 scenes, 0 failed",
            _ when arguments[1] == "--only" => $"{arguments.Length - 2} seeds, 0 failed",
            _ => $"{arguments[^1]} seeds, 0 failed",
        };
        Assert.Contains(expected, await output, StringComparison.Ordinal);
    }
}

[Trait("Runs", "idly")]
public sealed class OperationMisfortunesTests : MisfortunesTests
{
    [Fact]
    public Task In_200_seeds_nothing_is_hit_that_the_plan_did_not_name_and_each_operation_does_its_work() => PlayAsync("--seeds", "200");

    /// <summary>Somebody edits one node while the daemon reboots another.</summary>
    [Fact]
    public Task An_edit_during_a_run_does_not_stop_the_daemon() => PlayAsync("--seed", "4212");
}

[Trait("Runs", "idly")]
public sealed class PairMisfortunesTests : MisfortunesTests
{
    [Fact]
    public Task In_32_seeds_an_identity_never_has_two_holders_and_always_has_a_way_back_to_voting() =>
        PlayAsync("--pairs", "--seeds", "32");
}

[Trait("Runs", "idly")]
public sealed class FormerPairMisfortunesTests : MisfortunesTests
{
    [Fact]
    public Task The_seeds_of_a_pair_that_have_failed_before_pass() =>
        PlayAsync(
            "--pairs",
            "--only",
            "48",
            "76",
            "128",
            "154",
            "168",
            "177",
            "178",
            "184",
            "194",
            "204",
            "214",
            "219",
            "224",
            "237",
            "274",
            "282",
            "284",
            "304",
            "314",
            "324",
            "344",
            "404",
            "434",
            "474",
            "507"
        );
}

[Trait("Runs", "idly")]
public sealed class ConditionMisfortunesTests : MisfortunesTests
{
    [Fact]
    public Task Each_condition_of_a_node_is_named_holds_up_no_other_work_and_is_mended_by_the_printed_commands() =>
        PlayAsync("--conditions");
}
