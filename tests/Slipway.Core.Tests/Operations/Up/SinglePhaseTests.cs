using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Secrets.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Machines.Upgrades;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>Phases by themselves: each is built from the two or three things that it uses.</summary>
public sealed class SinglePhaseTests : IDisposable
{
    private readonly StateFolder _folder = new(Directory.CreateTempSubdirectory("slipway-phase-").FullName);

    [Fact]
    public async Task Secrets_are_written_once_and_recorded_before()
    {
        var (desired, state) = (Sample.Desired() with { SecretsPath = Path.Combine(_folder.Path, "secrets.yaml") }, new FactStore());
        using var journal = FileJournal.Start(_folder, TimeProvider.System);
        var reporter = new RecordingReporter();
        var log = new RunLog(reporter, TimeProvider.System);
        var effects = new EffectRecorder(journal, log, TimeProvider.System);
        var phase = new SecretsPhase(
            new LocalFacts(_folder, new ReadOnlyJournal(_folder.Path), desired, state, new(), TimeProvider.System),
            desired,
            effects,
            log
        );

        await phase.ObserveAsync(TestContext.Current.CancellationToken);
        await phase.ApplyAsync(SecretsPlanner.Plan(desired, state.Snapshot()), TestContext.Current.CancellationToken);
        await phase.ObserveAsync(TestContext.Current.CancellationToken);

        Assert.Equal(desired.SecretsYaml.Reveal(), await File.ReadAllTextAsync(desired.SecretsPath, TestContext.Current.CancellationToken));
        Assert.Single(effects.Done);
        Assert.EndsWith("secrets.yaml; back that file up", reporter.Events.OfType<Notice>().Single().Message, StringComparison.Ordinal);
        Assert.Empty(SecretsPlanner.Plan(desired, state.Snapshot()));
    }

    [Fact]
    public async Task An_installer_archive_that_cannot_be_used_ends_a_run_before_its_first_change()
    {
        var state = new FactStore
        {
            Local = new LocalObservation
            {
                Archives = new Dictionary<string, ArchiveObservation> { ["installer.tar"] = new(null, 0, "it is empty") },
            },
        };

        var desired = UpgradePlannerTests.Desired();
        desired = desired with { Spec = desired.Spec with { InstallerArchive = "installer.tar" } };
        var check = new ArchiveCheck(desired, state, builder: null, approved: null, wipes: false);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => check.RunAsync(TestContext.Current.CancellationToken));

        Assert.Equal((FailureReason.Preflight, "it is empty"), (error.Reason, error.Found));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_reset_requires_the_archive_only_if_an_installation_follows(bool wipes)
    {
        var archives = new Dictionary<string, ArchiveObservation> { ["installer.tar"] = new(null, 0, "it is empty") };
        var state = new FactStore { Local = new() { Archives = archives } };
        var desired = Sample.Desired();
        desired = desired with { Spec = desired.Spec with { InstallerArchive = "installer.tar" } };
        var reset = PlannedAction.Update("w1", "reset", ActionCost.Reboot) with { Phase = PhaseIds.Reset };
        var plan = Planner.Plan(desired, Sample.Converged(desired)) with { Actions = [reset] };
        var check = new ArchiveCheck(desired, state, builder: null, plan, wipes);

        var error = await Record.ExceptionAsync(() => check.RunAsync(TestContext.Current.CancellationToken));

        Assert.Equal(wipes ? "the installer archive installer.tar: it is empty" : null, error?.Message);
    }

    [Fact]
    public async Task A_build_that_writes_an_unusable_installer_fails()
    {
        var desired = SingleWorker.Render("profile: agave", "xdp: {mode: guard}");
        desired = desired with { Spec = desired.Spec with { InstallerFolder = _folder.Path } };
        using var journal = FileJournal.Start(_folder, TimeProvider.System);
        var effects = new EffectRecorder(journal, new RunLog(new RecordingReporter(), TimeProvider.System), TimeProvider.System);
        var local = new LocalFacts(_folder, new ReadOnlyJournal(_folder.Path), desired, new FactStore(), new(), TimeProvider.System);
        var phase = new InstallerPhase(new BrokenBuilder(), local, desired, effects);
        var builds = InstallerPlanner.Plan(desired, Sample.Blank(desired));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => phase.ApplyAsync(builds, TestContext.Current.CancellationToken));

        Assert.Equal((FailureReason.Rejected, "it is not an image archive"), (error.Reason, error.Found));
    }

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);

    private sealed class BrokenBuilder : IInstallerBuilder
    {
        public void Check(ClusterSpec spec, NodeImage image) { }

        public Task BuildAsync(ClusterSpec spec, NodeImage image, CancellationToken cancellationToken) =>
            File.WriteAllTextAsync(image.Archive!, "not a tar file", cancellationToken);
    }
}
