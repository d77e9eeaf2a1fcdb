using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.EndToEnd.Tests.Faults;

/// <summary>
/// One kind of fault that strikes as a phase begins: each phase of a run in turn. Phases share a run when the fault lets it go on.
/// </summary>
public abstract class PhaseFaultTests
{
    /// <summary>
    /// Whatever the engine's list says: a phase that is added is struck too, or its test fails for want of an expectation. A fault at
    /// the start of an idle phase is the same run as one at the start of the next phase.
    /// </summary>
    public static TheoryData<string> Phases => [.. Sweep.Select(Busy)];

    /// <summary>For a fault of a node's Talos API alone: in a phase of Kubernetes it gives the same run as in the last phase.</summary>
    public static TheoryData<string> TalosPhases => [.. Sweep.Select(Busy.Except(IdlePhaseTests.OfKubernetes))];

    private protected static IEnumerable<string> Busy => Runner.PhaseIds.Except(IdlePhaseTests.Idle);

    /// <summary>Deals phases out to runs, so that the run recovers between two strikes. Each row has the phases of one run.</summary>
    private protected static TheoryData<string> Deal(IEnumerable<string> phases, int runs) =>
        [.. Sweep.Select(phases.Index().GroupBy(phase => phase.Index % runs, phase => phase.Item)).Select(run => string.Join(' ', run))];

    /// <param name="phases">One, or several with spaces between them.</param>
    private protected static async Task<RehearsedRun> StrikeAsync(string fault, string phases)
    {
        using var folder = new TemporaryFolder();
        var struck = phases.Split(' ');
        var faults = struck.SelectMany(phase => (string[])["--fault", $"{fault}!{phase}"]);
        string[] line = ["--control-planes", "1", "--workers", "1", .. faults, "--dir", folder.At("lab")];
        // A phase that has nothing to do is struck as well; this one has something to do only where there are no secrets yet.
        var run = await (struck.Contains(PhaseIds.Secrets) ? RehearsedRun.WithNewSecretsAsync(line) : RehearsedRun.RunAsync(line));

        var ledger = Ledger.Read(folder.At("lab"));
        Assert.InRange(ledger.Count(entry => entry.Kind == "EtcdBootstrapped"), 0, 1);
        Assert.InRange(ledger.Count(entry => entry.Kind == "InstallStarted"), 0, 2);
        return run;
    }

    /// <summary>Whether a phase comes before another in the run.</summary>
    private protected static bool IsBefore(string phase, string other) => IndexOf(phase) < IndexOf(other);

    private static int IndexOf(string phase)
    {
        var index = Runner.PhaseIds.ToList().IndexOf(phase);
        Assert.True(index >= 0, $"there is no phase {phase}");
        return index;
    }
}

public sealed class LostWorkerTests : PhaseFaultTests
{
    [Theory]
    [MemberData(nameof(Phases))]
    public async Task A_worker_that_loses_its_power_for_good_is_named(string phase)
    {
        var run = await StrikeAsync("never-back:w1", phase);

        // One that never answered is left out, and the run does the rest.
        run.AssertFailed(phase == "connect" ? 5 : 6, "w1");
    }
}

public sealed class LostControlPlaneTests : PhaseFaultTests
{
    [Theory]
    [MemberData(nameof(Phases))]
    public async Task The_only_control_plane_that_loses_its_power_for_good_is_named_or_its_api(string phase)
    {
        var run = await StrikeAsync("never-back:cp1", phase);

        run.AssertFailed(6, IsBefore(phase, "access") || phase == "verify" ? "cp1" : null);
    }
}

public sealed class WrongCertificateTests : PhaseFaultTests
{
    [Theory]
    [MemberData(nameof(TalosPhases))]
    public async Task A_node_that_shows_another_authoritys_certificate_is_not_trusted(string phase)
    {
        var run = await StrikeAsync("wrong-cert:cp1", phase);

        // A blank machine with another key is another machine; later it is the right one whose API cannot be trusted.
        run.AssertFailed(IsBefore(phase, "workers") ? 7 : 5, "cp1");
    }
}

public sealed class SwappedMachineTests : PhaseFaultTests
{
    [Theory]
    [MemberData(nameof(TalosPhases))]
    public async Task A_machine_that_is_swapped_for_another_ends_the_run(string phase)
    {
        var run = await StrikeAsync("wrong-uuid:w1", phase);

        run.AssertFailed(7, "w1");
    }
}

public sealed class FullDiskTests : PhaseFaultTests
{
    /// <summary>The disk stays full, and only the install needs room: other phases give the same run as one of these.</summary>
    [Theory]
    [InlineData(PhaseIds.Secrets)]
    [InlineData(PhaseIds.Install)]
    [InlineData(PhaseIds.Bootstrap)]
    public async Task A_disk_that_is_full_stops_an_install_and_nothing_after_it(string phase)
    {
        var run = await StrikeAsync("disk-full:cp1", phase);

        if (!IsBefore("install", phase))
        {
            run.AssertFailed(1, "cp1");
        }
        else
        {
            run.AssertConverged();
        }
    }
}

public sealed class ApiAwayByPhaseTests : PhaseFaultTests
{
    /// <summary>
    /// This fault waits for the API to appear, so the phases before the first call to it give the run of <see cref="ApiAwayTests"/>.
    /// </summary>
    private static readonly string[] s_phases = [.. Busy.Where(phase => !IsBefore(phase, PhaseIds.ControlPlane))];

    public static TheoryData<string> ApiPhases { get; } = [.. Sweep.Select(s_phases)];

    public static TheoryData<string> Runs { get; } = Deal(s_phases, runs: 3);

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task An_api_that_is_away_for_two_minutes_is_waited_for(string phases)
    {
        var run = await StrikeAsync("api-away:120s@0s", phases);

        run.AssertConverged();
    }

    [Theory]
    [MemberData(nameof(ApiPhases))]
    public async Task An_api_that_stays_away_ends_the_run(string phase)
    {
        var run = await StrikeAsync("api-away:10h@0s", phase);

        // 5 where a call that is under way meets nobody (helm, a policy), 6 where the API is waited for.
        Assert.Contains(run.ExitCode, new[] { 5, 6 });
        run.AssertFailed(run.ExitCode, null);
    }
}

public sealed class CutByPhaseTests : PhaseFaultTests
{
    public static TheoryData<string> Runs { get; } = Deal(Busy, runs: 5);

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task Connections_cut_before_the_phases_first_calls_are_made_again(string phases)
    {
        var run = await StrikeAsync("cut-before:*@*x2", phases);

        run.AssertConverged();
    }

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task Connections_cut_after_the_phases_first_calls_are_made_again(string phases)
    {
        var run = await StrikeAsync("cut-after:*@*x2", phases);

        run.AssertConverged();
    }
}

public sealed class SlowNodeTests : PhaseFaultTests
{
    /// <summary>It stays slow, so the first run has it slow in every phase. The others have it fast until it is installed.</summary>
    [Theory]
    [InlineData(PhaseIds.Secrets)]
    [InlineData(PhaseIds.Bootstrap)]
    [InlineData(PhaseIds.Cilium)]
    public async Task A_node_that_becomes_slow_is_waited_for(string phase)
    {
        var run = await StrikeAsync("slow:cp1:6", phase);

        run.AssertConverged();
    }
}
