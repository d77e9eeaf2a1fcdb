using System.Text.Json.Nodes;
using Slipway.Cluster.Tests.Real;
using Slipway.Core.Daemon;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Cluster.Tests;

/// <summary>Daemons that repair the real cluster. The API server's audit log tells which of them did what.</summary>
[Collection(nameof(RealCluster))]
[Trait("Runs", "daemons")]
public sealed class ServeTests(RealCluster cluster)
{
    private const string Election = "slipway-serve";
    private const string Pods = "-n slipway-system";
    private const int Kills = 20;
    private const int LeaseSeconds = 15;

    private static readonly ManifestId s_policy = new("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "", "slipway-validators");
    private static readonly ManifestId s_laterPolicy = new("cilium.io/v2", "CiliumNetworkPolicy", "jupiter", "slipway-jupiter");
    private static readonly HttpClient s_http = new(new SocketsHttpHandler { UseProxy = false });

    private int _edits;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ICluster Api => field ??= cluster.Api;

    [Fact]
    public async Task Of_two_daemons_one_acts_at_a_time_while_the_leader_is_killed_20_times_during_repairs()
    {
        const string Policy = "daemon: {policy: repair}\n";
        await cluster.ChangeSpecAsync("\nnodes:\n", $"\n{Policy}nodes:\n");
        var audit = cluster.OpenAuditLog();
        Dictionary<string, DateTimeOffset> shortened = [];
        Replica[] replicas = [new(cluster, 0), new(cluster, 1)];
        try
        {
            // No repair can end while this policy is being deleted: the leader writes it again and again. So no kill has a race to win.
            await Api.PatchAsync(s_laterPolicy, Finalizers("example.org/held"), dryRun: false, Cancel);
            await Api.DeleteAsync(s_laterPolicy, Cancel);
            var edited = await EditBothAsync();
            Array.ForEach(replicas, replica => replica.KillAndStartAnew());
            for (var (tries, kills) = (1, 0); kills < Kills; tries++)
            {
                Assert.True(tries <= 2 * Kills, $"only {kills} of {2 * Kills} kills hit a leader in a repair");
                // Both have seen the edits, so both would repair them.
                await TestCluster.UntilAsync("both daemons are ready", async () =>
                    await replicas[0].IsReadyAsync() && await replicas[1].IsReadyAsync()
                );
                // In turn as soon as the run has taken its lease, and between the two changes.
                string[] marks = kills % 2 == 0 ? ["slipway", s_laterPolicy.Name] : [s_laterPolicy.Name];
                AuditedWrite? write = null;
                await TestCluster.UntilAsync(
                    "a daemon repairs",
                    () =>
                    {
                        write = ReadWrites().FindLast(one => one.Received > edited && marks.Any(name => name == one.Name));
                        return Task.FromResult(write is not null);
                    },
                    pauseMilliseconds: 30
                );
                replicas.Single(replica => replica.Address == write!.Source).KillAndStartAnew();

                var dead = ReadWrites().Last(one => one.Name == Election && one.Source == write!.Source && one.Received < write.Received);
                // On a starved machine its term may have ended before the kill.
                var hit = await HolderAsync(Election) == dead.Holder && await HolderAsync("slipway") == $"slipway serve {dead.Holder}";
                kills += hit ? 1 : 0;
                edited = await EditBothAsync();
                // A long Lease keeps slow daemons leading. To wait it out after each kill would take five minutes, so only two do.
                if (hit && kills > 2)
                {
                    shortened[dead.Holder!] = DateTimeOffset.UtcNow;
                    await ShortenLeaseAsync(dead.Holder!);
                }
            }

            await Api.PatchAsync(s_laterPolicy, Finalizers(), dryRun: false, Cancel);
            await TestCluster.UntilAsync("the repair ends", async () =>
                await Api.GetAsync(s_laterPolicy, Cancel) is not null && await HolderAsync("slipway") is null
            );
            var last = await EditPolicyAsync();
            await TestCluster.UntilAsync("the last edit is repaired", async () =>
                await DescriptionAsync() != last && await HolderAsync("slipway") is null
            );
            Array.ForEach(replicas, replica => replica.Dispose());

            AssertOneAtATime(ReadWrites(), shortened);
            var secrets = await cluster.KubectlAsync("get secrets -n kube-system -o name");
            Assert.InRange(secrets.Split('\n').Count(name => name.StartsWith("secret/slipway-run-", StringComparison.Ordinal)), 10, 21);
            // From a state folder that no daemon has seen.
            await cluster.MustAsync("rollback", "--yes");
            Assert.StartsWith("edit ", await DescriptionAsync(), StringComparison.Ordinal);
        }
        catch (Exception error)
        {
            throw new InvalidOperationException(string.Join('\n', replicas.Select(replica => replica.Log).Prepend(error.Message)), error);
        }
        finally
        {
            Array.ForEach(replicas, replica => replica.Dispose());
            if (await Api.GetAsync(s_laterPolicy, Cancel) is not null)
            {
                await Api.PatchAsync(s_laterPolicy, Finalizers(), dryRun: false, Cancel);
            }

            await CleanUpAsync(Policy);
        }

        List<AuditedWrite> ReadWrites() => audit.Read().FindAll(write => replicas.Any(replica => replica.Address == write.Source));

        async Task<DateTimeOffset> EditBothAsync()
        {
            var before = DateTimeOffset.UtcNow;
            await Api.PatchAsync(s_laterPolicy, Description(await EditPolicyAsync()), dryRun: false, Cancel);
            return before;
        }
    }

    [Fact]
    public async Task The_image_runs_by_the_printed_manifest_repairs_follows_its_ConfigMap_and_hands_over_before_its_own_node_reboots()
    {
        const string Policy = "daemon: {policy: manage}\n";
        await cluster.ChangeSpecAsync("\nnodes:\n", $"\n{Policy}nodes:\n");
        var archive = Environment.GetEnvironmentVariable("SLIPWAY_IMAGE");
        Assert.True(File.Exists(archive), $"no image at {archive}: run tests/image.sh");
        try
        {
            // Before the daemon starts: an edit in the middle of a run would make that run wait for minutes.
            var edit = await EditPolicyAsync();
            await cluster.KubectlAsync("delete -n kube-system deploy/hubble-relay");
            // The replica on cp1 cannot start yet, so the one on w2 leads.
            cluster.HostOf("w2").Import(archive);
            Assert.Equal("", await ApplyManifestAsync("--with-secrets"));
            await TestCluster.UntilAsync("w2 leads", async () => await HolderAsync(Election) is [.., '@', 'w', '2']);
            var pod = (await HolderAsync(Election))!.Split('_')[0];
            await TestCluster.UntilAsync("the repair ends", async () =>
                await DescriptionAsync() != edit && await HolderAsync("slipway") is null
            );
            await cluster.WaitAsync("kube-system", "deploy/hubble-relay", "condition=Available");
            Assert.DoesNotContain(
                "other users of this machine",
                await cluster.KubectlAsync($"logs {Pods} {pod}"),
                StringComparison.Ordinal
            );

            var (boots, audit) = (Boots(), cluster.OpenAuditLog());
            await cluster.ChangeSpecAsync("- name: w2\n", "- name: w2\n  patches: [{machine: {features: {diskQuotaSupport: false}}}]\n");
            await ApplyManifestAsync();
            // The kubelet updates a pod's files once a minute, and when the pod changes.
            await cluster.KubectlAsync($"annotate {Pods} pods --all --overwrite synced=now");
            await TestCluster.UntilAsync("it says why it waits", async () =>
                (await cluster.KubectlAsync($"logs {Pods} {pod}")).Contains(
                    "no other daemon is ready to take over",
                    StringComparison.Ordinal
                )
            );
            Assert.Equal(boots, Boots());

            cluster.HostOf("cp1").Import(archive);
            await cluster.KubectlAsync($"delete {Pods} pods --field-selector spec.nodeName=cp1");
            await TestCluster.UntilAsync("w2 is back", async () => Boots() > boots && await HolderAsync("slipway") is null);

            var writes = audit.Read();
            var handedOver = writes.First(write => write is { Name: Election, Holder: [.., '@', 'c', 'p', '1'] });
            var cordon = writes.First(write => write is { Resource: "nodes", Name: "w2" });
            Assert.True(handedOver.Received < cordon.Received);
            Assert.Equal((handedOver.Source, boots + 1), (cordon.Source, Boots()));
            Assert.Null(writes.Last(write => write.Name == Election && write.Received < handedOver.Received).Holder);
        }
        catch (Exception error)
        {
            var logs = await cluster.TryKubectlAsync("", $"logs {Pods} deploy/slipway --all-pods --ignore-errors --tail=40".Split(' '));
            var pods = await cluster.TryKubectlAsync("", $"get {Pods} pods,events".Split(' '));
            throw new InvalidOperationException($"{error.Message}\n{logs.StandardOutput}\n{pods.StandardOutput}", error);
        }
        finally
        {
            await cluster.KubectlAsync($"delete {Pods} deploy/slipway --cascade=foreground --ignore-not-found {TestCluster.Timeout}");
            await CleanUpAsync(Policy);
        }

        int Boots() => cluster.Host.Ledger.Count(entry => entry is { Kind: LedgerKind.Booted, Node: "w2" });
    }

    /// <summary>Each change comes from the machine that wrote the Lease last, and nobody takes the Lease before it has ended.</summary>
    /// <param name="shortened">When the Lease of a dead holder was cut to one second.</param>
    private static void AssertOneAtATime(List<AuditedWrite> writes, Dictionary<string, DateTimeOffset> shortened)
    {
        AuditedWrite? lease = null;
        var takeovers = 0;
        // Both may write the daemons' shared record and the lease of runs: those writes depend on the version that they read.
        foreach (var write in writes.Where(write => write.Name is not ("slipway" or "slipway-daemon")))
        {
            if (write.Name != Election)
            {
                Assert.True(lease?.Holder is not null && lease.Source == write.Source, $"{write} came after {lease}");
                continue;
            }

            if (lease?.Holder is not null && write.Holder is not null && write.Holder != lease.Holder)
            {
                takeovers++;
                var waited = write.Received >= lease.Received.AddSeconds(LeaseSeconds);
                var wasCut = shortened.TryGetValue(lease.Holder, out var cut) && write.Received >= cut.AddSeconds(1);
                Assert.True(waited || wasCut, $"{write} came too soon after {lease}");
            }

            lease = write;
        }

        Assert.True(takeovers >= Kills, $"{takeovers} takeovers");
    }

    private static JsonObject Description(string text) => new() { ["spec"] = new JsonObject { ["description"] = text } };

    private static JsonObject Finalizers(params string[] names) =>
        new() { ["metadata"] = new JsonObject { ["finalizers"] = new JsonArray([.. names.Select(name => (JsonNode)name)]) } };

    /// <returns>The warnings of the API server, such as those of Pod Security.</returns>
    private async Task<string> ApplyManifestAsync(params string[] flags)
    {
        var printed = await cluster.MustAsync(["serve", "manifest", "--image", "localhost/slipway:test", "--node", "cp1,w2", .. flags]);
        return await cluster.ApplyAsync(printed.Out, "--server-side");
    }

    private async Task<string> EditPolicyAsync()
    {
        // The daemon gives up on an edit that keeps coming back.
        await new DaemonRecords(Api).UpdateAsync(record => record with { Repairs = [], Failures = [] }, Cancel);
        var text = $"edit {++_edits}";
        await Api.PatchAsync(s_policy, Description(text), dryRun: false, Cancel);
        return text;
    }

    private async Task<string?> DescriptionAsync() => (await Api.GetAsync(s_policy, Cancel)).Text("spec", "description");

    private async Task<string?> HolderAsync(string lease) => (await Api.SelectLease(lease).LeaseAsync(Cancel)).Holder;

    private async Task ShortenLeaseAsync(string holder)
    {
        var lease = Api.SelectLease(Election);
        if (await lease.LeaseAsync(Cancel) is var seen && seen.Holder == holder)
        {
            await lease.TryHoldAsync(seen, holder, TimeSpan.FromSeconds(1), Cancel);
        }
    }

    private async Task CleanUpAsync(string policy)
    {
        await cluster.ChangeSpecAsync(policy, "");
        await cluster.KubectlAsync($"delete -n kube-system cm/slipway-daemon lease/slipway lease/{Election} --ignore-not-found");
        await cluster.UpAsync();
    }

    /// <summary>A daemon on a machine of its own. Each start has an empty state folder, as a new pod has.</summary>
    private sealed class Replica(RealCluster cluster, int number) : IDisposable
    {
        private readonly TemporaryFolder _folder = new();
        private readonly NodeHost _machine = cluster.AddMachine(number);
        private readonly string _spec = cluster.Folder.At("cluster.yaml");
        private Daemon? _process;
        private int _starts;
        private string? _lastLog;

        public string Address => $"{_machine.Address}";

        public string Log =>
            _lastLog ?? (_starts == 0 ? "" : $"{Address}:\n{string.Join('\n', File.ReadLines(_folder.At("serve.log")).TakeLast(25))}");

        public void KillAndStartAnew()
        {
            _process?.Dispose();
            var serve = $"serve --listen {Address}:9469 --lease {LeaseSeconds}s --state-dir state-{++_starts} -f".Split(' ');
            _process = new Daemon(
                _folder.At("serve.log"),
                ["nsenter", $"--net={_machine.Network}", SlipwayProcess.Program, .. serve, _spec]
            );
        }

        public async Task<bool> IsReadyAsync()
        {
            _process!.ThrowIfEnded();
            try
            {
                using var answer = await s_http.GetAsync(new Uri($"http://{Address}:9469/readyz"), Cancel);
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }

        public void Dispose()
        {
            if (_lastLog is null)
            {
                _process?.Dispose();
                (_process, _lastLog) = (null, Log);
                _machine.Dispose();
                _folder.Dispose();
            }
        }
    }
}
