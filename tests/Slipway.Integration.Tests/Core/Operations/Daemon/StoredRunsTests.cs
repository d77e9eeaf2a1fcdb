using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli.Composition;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Kubernetes;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Daemon;

public sealed class StoredRunsTests : IAsyncLifetime
{
    private const string Former = "former/configs/cp1.yaml";

    private readonly CommandFolder _folder = new();
    private readonly KubernetesConnector _connector = PatientConnector.Create();
    private RehearsedCluster _cluster = null!;
    private ClusterSession _session = null!;
    private ICluster _api = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RehearsedCluster.StartAsync(workers: 0);
        _api = _connector.Connect(_cluster.Access);
        _session = ClusterSession.Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = CommandFolder.Spec,
                Folder = _folder.Path,
                StateFolder = _folder.At("unused"),
                Time = _folder.Time,
            }.ForCheck()
        );
    }

    public async ValueTask DisposeAsync()
    {
        _connector.Dispose();
        await _session.DisposeAsync();
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_next_leader_continues_a_run_and_an_operator_only_finds_it()
    {
        PrivateFiles.Write(State("dead").UpgradeRecord, "{}");
        var run = await SaveRunAsync("dead", journal => journal.Keep("former/etcd-upgrade.db", "large"));

        Assert.Empty(await Stored("next").FetchForLeaderAsync(Cancel));
        Assert.Empty(await Stored("operator").FetchForRollbackAsync(Cancel));

        var continued = Assert.Single(JournalReader.LockedRuns(State("next"), _folder.Time.GetUtcNow()));
        Assert.Equal((run, "cp1"), (Path.GetFileName(continued), Assert.Single(JournalReader.Read(continued).Unfinished).Target));
        Assert.False(File.Exists(Path.Combine(continued, "former/etcd-upgrade.db")));
        Assert.Equal((true, false), (File.Exists(State("next").UpgradeRecord), File.Exists(State("operator").UpgradeRecord)));
        Assert.Empty(JournalReader.LockedRuns(State("operator"), _folder.Time.GetUtcNow()));
        Assert.Equal("the keys", File.ReadAllText(Path.Combine(Assert.Single(JournalReader.Runs(State("operator"))), Former)));
    }

    [Fact]
    public async Task An_operator_with_secrets_in_SOPS_gets_the_former_configs_encrypted()
    {
        await SaveRunAsync("daemon");
        var desired = _session.Desired with { HasEncryptedFiles = true };

        await new StoredRuns(_api, desired, State("operator"), _folder.Time).FetchForRollbackAsync(Cancel);

        var kept = await File.ReadAllTextAsync(Path.Combine(Assert.Single(JournalReader.Runs(State("operator"))), Former), Cancel);
        Assert.NotEqual("the keys", kept);
        Assert.Equal("the keys", SealedConfig.Open(desired, "cp1", new(kept)).Reveal());
    }

    [Fact]
    public async Task A_fetch_replaces_no_run_of_the_folder_itself_and_no_newer_record()
    {
        PrivateFiles.Write(State("daemon").UpgradeRecord, "old");
        File.SetLastWriteTimeUtc(State("daemon").UpgradeRecord, DateTime.UnixEpoch);
        var run = await SaveRunAsync("daemon");
        PrivateFiles.Write(State("daemon").UpgradeRecord, "new");
        using (var own = FileJournal.Start(State("operator"), _folder.Time))
        {
            own.Intend(PhaseIds.Workers, "val-1", "in the same second");
        }

        await Stored("daemon").FetchForLeaderAsync(Cancel);
        await Stored("operator").FetchForRollbackAsync(Cancel);
        await Stored("operator").FetchForRollbackAsync(Cancel);

        Assert.Equal("new", File.ReadAllText(State("daemon").UpgradeRecord));
        Assert.Equal([run], JournalReader.Runs(State("daemon")).Select(Path.GetFileName));
        Assert.Equal(["val-1", "cp1"], JournalReader.Runs(State("operator")).Select(folder => JournalReader.Effects(folder)[0].Target));
    }

    [Fact]
    public async Task Rights_to_Secrets_are_not_enough_to_read_or_plant_a_run()
    {
        await SaveRunAsync("daemon");
        var data = (await _api.OwnedAsync("v1", "Secret", Cancel)).Single().Live["data"]!;
        var pack = Convert.FromBase64String((string)data["files"]!);
        await _api.ApplyAsync(
            PolicyJson.Object("v1", "Secret", "kube-system", "slipway-run-20990101t000000z", "data", (JsonObject)data.DeepClone()),
            Cancel
        );

        Assert.DoesNotContain("the keys", Encoding.Latin1.GetString(pack), StringComparison.Ordinal);
        Assert.Contains(
            "20990101t000000z is ignored",
            Assert.Single(await Stored("operator").FetchForRollbackAsync(Cancel)),
            StringComparison.Ordinal
        );
        Assert.Single(JournalReader.Runs(State("operator")));
    }

    [Fact]
    public async Task The_cluster_keeps_20_runs_for_30_days()
    {
        List<string> runs = [];
        for (; runs.Count < 22; _folder.Time.Advance(TimeSpan.FromMinutes(1)))
        {
            runs.Add($"slipway-run-{(await SaveRunAsync("daemon")).ToLowerInvariant()}");
        }

        await Stored("daemon").RemoveOldAsync(Cancel);
        Assert.Equal(
            runs[2..],
            (await _api.OwnedAsync("v1", "Secret", Cancel)).Select(secret => secret.Id.Name).Order(StringComparer.Ordinal)
        );
        _folder.Time.Advance(TimeSpan.FromDays(30));
        await Stored("daemon").RemoveOldAsync(Cancel);
        Assert.Empty(await _api.OwnedAsync("v1", "Secret", Cancel));
    }

    [Fact]
    public async Task A_run_that_is_too_large_loses_its_progress_notes_and_is_stopped_if_that_is_not_enough()
    {
        var noise = Convert.ToBase64String(RandomNumberGenerator.GetBytes(StoredRuns.MaxBytes + 1024));
        await SaveRunAsync("daemon", journal =>
        {
            journal.Note(JournalReporter.Up, true);
            File.AppendAllText(
                Path.Combine(journal.Folder, FileJournal.FileName),
                $$"""{"time":"2030-01-01T00:00:00Z","kind":"note","text":"{{noise}}"}{{"\n"}}"""
            );
        });

        await Stored("next").FetchForLeaderAsync(Cancel);
        var refusal = await Assert.ThrowsAsync<SlipwayException>(() => SaveRunAsync("daemon", journal => journal.Keep(Former, noise)));

        Assert.True(JournalReader.Last(State("next")) is { Effects: 1, IsUp: true });
        Assert.Equal(FailureReason.Unsafe, refusal.Reason);
    }

    private StateFolder State(string name) => new(_folder.At(name));

    private StoredRuns Stored(string name) => new(_api, _session.Desired, State(name), _folder.Time);

    private async Task<string> SaveRunAsync(string state, Action<IJournal>? more = null)
    {
        using var journal = FileJournal.Start(State(state), _folder.Time);
        journal.Keep(Former, "the keys");
        journal.Intend(PhaseIds.ControlPlanes, "cp1", "apply the config");
        more?.Invoke(journal);
        await Stored(state).SaveAsync(journal.Folder, Cancel);
        return Path.GetFileName(journal.Folder);
    }
}
