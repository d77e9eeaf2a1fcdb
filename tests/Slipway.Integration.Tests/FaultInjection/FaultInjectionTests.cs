using System.Diagnostics;

namespace Slipway.Integration.Tests.FaultInjection;

/// <summary>Starts tests/Slipway.FaultInjection, which needs a process of its own. Its subclasses run side by side.</summary>
public abstract class FaultInjectionTests
{
    private protected static async Task PlayAsync(string arguments, string expected)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Slipway.FaultInjection"), arguments.Split(' '))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // With more than 32 processors the thread pool has several queues, whose order depends on time.
            Environment = { ["DOTNET_PROCESSOR_COUNT"] = "2" },
        };

        var run = await Process.RunAndCaptureTextAsync(start, TestContext.Current.CancellationToken);

        Assert.True(run.ExitStatus.ExitCode == 0, run.StandardOutput + run.StandardError);
        Assert.Contains(expected, run.StandardOutput, StringComparison.Ordinal);
    }

    private protected static Task PlaySweepAsync(string options, string seeds)
    {
        var selected = Sweep.Select(seeds.Split(' '));
        return PlayAsync($"{options} {string.Join(' ', selected)}", $"{selected.Count} seeds, 0 failed");
    }
}

[Trait("Runs", "idly")]
public sealed class OperationFaultInjectionTests : FaultInjectionTests
{
    /// <summary>These play the operations that succeed in none of the first 32. A longer sweep names a seed for each.</summary>
    private const string RareOperations = "37 45 65 71 85 137 171 195 466 703 790";

    [Fact]
    public Task Nothing_is_hit_that_the_plan_did_not_name_and_the_advice_leads_back_to_a_healthy_cluster() =>
        PlayAsync($"--seeds 32 --and {RareOperations}", "43 seeds, 0 failed");

    /// <summary>Somebody edits one node while the daemon reboots another.</summary>
    [Fact]
    public Task An_edit_during_a_run_does_not_stop_the_daemon() => PlayAsync("--seed 4212", "somebody edits a sysctl");
}

[Trait("Runs", "idly")]
public sealed class RecoveryFaultInjectionTests : FaultInjectionTests
{
    /// <summary>One seed for each cause of a failed recovery that <see cref="OperationFaultInjectionTests"/> does not cover.</summary>
    private const string FailedBefore =
        "64 69 77 78 79 183 203 214 222 247 261 275 290 314 330 341 394 403 426 465 491 523 541 "
        + "546 569 631 727 742 753 798 885 918 997 1235 1290 1591 1647 1663 1813 "
        + "61 82 103 110 258 386 397 425 475 767 957 831 1083 1115 1181 1305 1361 1475 1642 1713";

    [Fact]
    public Task The_advice_leads_back_to_a_healthy_cluster_after_rare_faults() => PlaySweepAsync("--only", FailedBefore);
}

[Trait("Runs", "idly")]
public sealed class PairFaultInjectionTests : FaultInjectionTests
{
    private const string FailedBefore =
        "33 48 54 76 77 89 101 128 154 168 177 178 184 194 204 214 219 224 237 274 282 284 304 314 324 344 404 434 474 507 537 624";

    [Fact]
    public Task An_identity_never_has_two_holders_and_always_has_a_way_back_to_voting() =>
        PlayAsync("--pairs --seeds 32", "32 seeds, 0 failed");

    [Fact]
    public Task An_identity_keeps_one_holder_after_rare_faults() => PlaySweepAsync("--pairs --only", FailedBefore);
}

[Trait("Runs", "idly")]
public sealed class ConditionFaultInjectionTests : FaultInjectionTests
{
    [Fact]
    public Task Each_condition_of_a_node_is_named_holds_up_no_other_work_and_is_mended_by_the_printed_commands() =>
        PlayAsync("--conditions", "47 scenes, 0 failed");
}
