using Slipway.Core.Failures;
using Slipway.Core.Installers.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Secrets.Effects;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Running;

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

        var desired = Upgrades.UpgradePlannerTests.Desired();
        desired = desired with { Spec = desired.Spec with { InstallerArchive = "installer.tar" } };
        var check = new ArchiveCheck(desired, state, builder: null, approved: null, wipes: false);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => check.RunAsync(TestContext.Current.CancellationToken));

        Assert.Equal((FailureReason.Preflight, "it is empty"), (error.Reason, error.Found));
    }

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);
}
