using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Talos.Pki;

namespace Slipway.Cluster.Tests;

[Collection(nameof(RealCluster))]
public sealed class RealContractTests(RealCluster cluster) : ContractTests(cluster);

public sealed class SimulatedContractTests(SimulatedCluster cluster) : ContractTests(cluster), IClassFixture<SimulatedCluster>;

public sealed class SimulatedCluster : TestCluster
{
    private protected override IRehearsalSite? CreateSite() => null;
}

/// <summary>The answers of Kubernetes that Slipway relies on. The simulated API has to give the same ones as the real one.</summary>
public abstract class ContractTests(TestCluster cluster)
{
    private const string Containers = $"containers: [{{name: web, image: '{TestCluster.Image}'}}]";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ICluster Api => cluster.Api;

    [Fact]
    public async Task Nodes_are_listed_with_address_version_and_readiness()
    {
        Assert.Null(await Api.NotReadyReasonAsync(Cancel));
        Assert.Equal(
            cluster.Host.Nodes.Select(node => (node.Name, $"{node.Address}", "v1.34.3", true)),
            (await Api.NodesAsync(Cancel)).Select(node =>
                (node.Name, $"{node.InternalAddresses.Single()}", node.KubeletVersion, node.Ready)
            )
        );
    }

    [Fact]
    public async Task A_refused_certificate_is_an_answer_that_will_not_change_by_waiting()
    {
        var now = DateTimeOffset.UtcNow;
        var stranger = ClientIdentity.MintKubernetesAdmin(ServerCertificates.CreateNodeAuthority(now), TimeSpan.FromHours(1), now).Pair;

        var error = await FailsAsync(cluster.Connect(cluster.Admin with { Client = stranger }).NotReadyReasonAsync(Cancel));

        Assert.Equal(FailureReason.PermissionDenied, error.Reason);
        Assert.Contains("401 Unauthorized", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("not respond", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_lease_goes_to_the_first_who_writes_it_and_can_be_given_back()
    {
        var minute = TimeSpan.FromMinutes(1);
        var free = await Api.LeaseAsync(Cancel);

        Assert.True(await Api.TryHoldAsync(free, "ann", minute, Cancel));
        Assert.False(await Api.TryHoldAsync(free, "bob", minute, Cancel));
        var held = await Api.LeaseAsync(Cancel);
        Assert.Equal("ann", held.Holder);
        Assert.True(await Api.TryHoldAsync(held, "ann", minute, Cancel));
        Assert.False(await Api.TryHoldAsync(held, "bob", minute, Cancel));
        Assert.True(await Api.TryHoldAsync(await Api.LeaseAsync(Cancel), null, minute, Cancel));

        Assert.Null((await Api.LeaseAsync(Cancel)).Holder);
    }

    [Fact]
    public async Task An_object_or_kind_that_is_not_there_is_null_and_a_missing_namespace_is_named()
    {
        Assert.Null(await Api.GetAsync(new ManifestId("v1", "ConfigMap", "kube-system", "nope"), Cancel));
        Assert.Null(await Api.GetAsync(new ManifestId("nobody.example/v1", "Thing", "x", "nope"), Cancel));
        Assert.Empty(await Api.OwnedAsync("nobody.example/v1", "Thing", Cancel));

        var error = await FailsAsync(Api.ApplyAsync(ConfigMap("nowhere", "shared", "a: x"), Cancel));

        Assert.Equal(FailureReason.NotFound, error.Reason);
        Assert.Contains("nowhere", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_namespace_that_is_being_deleted_takes_nothing_new_which_is_no_matter_of_rights()
    {
        var ns = await cluster.ScratchAsync("{apiVersion: v1, kind: ConfigMap, metadata: {name: held, finalizers: [example.org/held]}}");
        await ns.DisposeAsync();

        // The real server learns of the deletion by a watch.
        var error = await UntilFailsAsync(attempt => Api.ApplyAsync(ConfigMap(ns.Name, $"new-{attempt}", "a: x"), Cancel));

        Assert.Equal(FailureReason.NotYet, error.Reason);
        Assert.Contains("being terminated", error.Message, StringComparison.Ordinal);
        Assert.Contains("kubectl get namespace", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_reports_edits_and_deletions_but_no_status_and_no_other_object()
    {
        const string Budget = "apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {minAvailable: 1, selector: {matchLabels: {a: b}}}";
        await using var ns = await cluster.ScratchAsync($"{{{Budget}, metadata: {{name: watched}}}}");
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(TimeSpan.FromMinutes(3));
        var query = ObjectQuery.For(new("policy/v1", "PodDisruptionBudget", ns.Name, "watched"));
        await using var watch = Api.WatchChangesAsync(query, patience.Token).GetAsyncEnumerator(patience.Token);
        Assert.True(await watch.MoveNextAsync());

        // Events come in order: had the first two counted, the next checksum would not be that of the edit.
        await cluster.ApplyAsync($"{{{Budget}, metadata: {{name: other}}}}", "-n", ns.Name);
        await cluster.KubectlAsync($"patch -n {ns} pdb/watched --type=merge --subresource=status -p", "status: {expectedPods: 7}");
        await ChangeAsync($"patch -n {ns} pdb/watched --type=merge -p", "spec: {minAvailable: 2}");
        await ChangeAsync($"label -n {ns} pdb/watched", "edited=yes");
        await ChangeAsync($"delete -n {ns}", "pdb/watched");

        async Task ChangeAsync(string line, string last)
        {
            await cluster.KubectlAsync(line, last);
            var before = watch.Current;
            while (watch.Current == before)
            {
                Assert.True(await watch.MoveNextAsync());
            }

            // The real server's lists are consistent, so a new watch begins with the present state.
            Assert.Equal(await Api.WatchChangesAsync(query, Cancel).FirstAsync(Cancel), watch.Current);
        }
    }

    [Fact]
    public async Task A_watch_of_nodes_ignores_heartbeats_and_reports_a_label()
    {
        var (query, name) = (new ObjectQuery("v1", "Node"), cluster.Host.Nodes[^1].Name);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(TimeSpan.FromMinutes(3));
        await using var watch = Api.WatchChangesAsync(query, patience.Token).GetAsyncEnumerator(patience.Token);
        Assert.True(await watch.MoveNextAsync());
        var first = watch.Current;

        await cluster.KubectlAsync(
            $"patch node/{name} --subresource=status --type=json -p",
            """[{"op": "add", "path": "/status/conditions/0/lastHeartbeatTime", "value": "2020-01-01T00:00:00Z"}]"""
        );
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(first, watch.Current);

        await cluster.KubectlAsync($"label node/{name} watched=yes");
        await cluster.KubectlAsync($"label node/{name} watched-");
        while (watch.Current == first)
        {
            Assert.True(await watch.MoveNextAsync());
        }
    }

    [Fact]
    public async Task Only_objects_that_we_applied_and_that_still_say_so_are_ours()
    {
        await using var ns = await cluster.ScratchAsync(
            "{apiVersion: v1, kind: ConfigMap, metadata: {name: copied, labels: {app.kubernetes.io/managed-by: slipway}}}"
        );
        await Api.ApplyAsync(ConfigMap(ns.Name, "ours", "a: x", ours: true), Cancel);
        await Api.ApplyAsync(ConfigMap(ns.Name, "given-away", "a: x"), Cancel);

        var (id, _) = Assert.Single(await Api.OwnedAsync("v1", "ConfigMap", Cancel), found => found.Id.Namespace == ns.Name);

        Assert.Equal("ours", id.Name);
        Assert.True(await Api.DeleteAsync(id, Cancel));
        Assert.False(await Api.DeleteAsync(id, Cancel));
    }

    [Fact]
    public async Task Fields_of_another_manager_are_taken_back_only_in_an_object_of_ours()
    {
        await using var ns = await cluster.ScratchAsync();
        var ours = ConfigMap(ns.Name, "ours", "a: ours", ours: true);
        await Api.ApplyAsync(ours, Cancel);
        foreach (var name in (string[])["ours", "theirs"])
        {
            var theirs = ConfigMap(ns.Name, name, "a: theirs, b: kept").Content.ToJsonString();
            await cluster.ApplyAsync(theirs, "--server-side", "--force-conflicts", "--field-manager=somebody");
        }

        var live = await Api.ApplyAsync(ours, Cancel);
        var error = await FailsAsync(Api.ApplyAsync(ConfigMap(ns.Name, "theirs", "a: ours"), Cancel));

        Assert.Equal(("ours", "kept"), (live.Text("data", "a"), live.Text("data", "b")));
        Assert.Equal(FailureReason.Kubernetes, error.Reason);
        Assert.Equal(".data.a (conflict with \"somebody\")", error.Found);
        Assert.NotNull(error.Hint);
    }

    [Fact]
    public async Task A_kind_that_appears_later_is_found_and_its_unknown_fields_are_rejected()
    {
        var api = Api;
        var thing = Thing("size");
        Assert.Equal(FailureReason.NotYet, (await FailsAsync(api.ApplyAsync(thing, Cancel))).Reason);
        await cluster.ApplyAsync(
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: things.example.org}
            spec:
              group: example.org
              scope: Cluster
              names: {kind: Thing, plural: things, singular: thing}
              versions:
              - name: v1
                served: true
                storage: true
                schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {size: {type: integer}}}}}}
            """
        );
        await cluster.WaitAsync("default", "crd/things.example.org", "condition=Established");
        // Another controller adds the kind to the list of APIs.
        await TestCluster.UntilAsync("the kind is listed", async () =>
            (await cluster.TryKubectlAsync("", "get", "--raw", "/apis/example.org/v1")).IsSuccess
        );

        Assert.True(ManifestComparison.Covers(thing.Content, await api.ApplyAsync(thing, Cancel)));
        var error = await FailsAsync(api.ApplyAsync(Thing("sise"), Cancel));

        Assert.Equal(FailureReason.Rejected, error.Reason);
        Assert.Contains("sise", error.Message, StringComparison.Ordinal);

        static Manifest Thing(string field) =>
            TestCluster.Manifest($"{{apiVersion: example.org/v1, kind: Thing, metadata: {{name: one}}, spec: {{{field}: 3}}}}");
    }

    [Fact]
    public async Task Our_cordon_carries_a_mark_and_that_of_the_operator_is_left_alone()
    {
        await cluster.KubectlAsync("cordon w2");
        Assert.Equal(CordonOutcome.Ours, await Api.CordonAsync("w1", Cancel));
        Assert.Equal(CordonOutcome.Ours, await Api.CordonAsync("w1", Cancel));
        Assert.Equal(CordonOutcome.Foreign, await Api.CordonAsync("w2", Cancel));
        Assert.Equal(CordonOutcome.NoNode, await Api.CordonAsync("nobody", Cancel));
        var cordoned = await CordonsAsync();
        await Api.UncordonAsync("w1", Cancel);
        await Api.UncordonAsync("w2", Cancel);
        var after = await CordonsAsync();
        await cluster.KubectlAsync("uncordon w2");

        Assert.Equal([(true, true), (true, false)], cordoned);
        Assert.Equal([(false, false), (true, false)], after);

        async Task<(bool, bool)[]> CordonsAsync() =>
            [.. (await Api.NodesAsync(Cancel)).Skip(1).Select(node => (node.IsCordoned, node.IsCordonedByUs))];
    }

    [Fact]
    public async Task An_eviction_that_a_budget_denies_is_told_in_the_servers_words_and_granted_without_it()
    {
        await using var ns = await cluster.ScratchAsync(DrainTests.GuardedWeb);
        await cluster.WaitAsync(ns.Name, "pdb/web", "jsonpath={.status.currentHealthy}=1");

        var pod = Assert.Single(await Api.PodsAsync("w2", Cancel), pod => pod.Namespace == ns.Name);

        Assert.Equal(("ReplicaSet", true, false), (pod.Owner, pod.HasEmptyDir, pod.IsMirror));
        Assert.Equal(DrainTests.Denial, await Api.EvictAsync(pod, Cancel));
        await cluster.KubectlAsync($"delete -n {ns} pdb/web");
        Assert.Null(await Api.EvictAsync(pod, Cancel));
        Assert.Null(await Api.EvictAsync(pod with { Uid = "another" }, Cancel));
    }

    [Fact]
    public async Task The_pods_of_a_node_add_up_so_that_all_allocatable_CPUs_are_too_many()
    {
        var all = await cluster.KubectlAsync("get node/w1 -o jsonpath={.status.allocatable.cpu}");
        await using var ns = await cluster.ScratchAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: greedy}
            spec:
              nodeSelector: {kubernetes.io/hostname: w1}
              containers: [{name: web, image: '{{TestCluster.Image}}', resources: {limits: {cpu: {{all}} } } }]
            """
        );
        await cluster.WaitAsync(ns.Name, "pod/greedy", "jsonpath={.status.conditions[0].reason}=Unschedulable");

        var pod = Assert.Single(await Api.FindPodsAsync(ns.Name, "", Cancel));
        var exec = await FailsAsync(Api.ExecAsync(pod, "web", ["true"], default, TimeSpan.FromMinutes(1), Cancel));

        Assert.Equal("60", all);
        Assert.StartsWith("Unschedulable: 0/3 nodes are available: 1 Insufficient cpu, ", pod.Problem, StringComparison.Ordinal);
        Assert.Contains("pod greedy does not have a host assigned", exec.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        $"metadata: {{name: p, namespace: default}}, spec: {{hostNetwork: true, {Containers}}}",
        "violates PodSecurity \"baseline:latest\": host namespaces (hostNetwork=true)"
    )]
    [InlineData($"metadata: {{name: p, namespace: default, labels: {{a: LONG}}}}, spec: {{{Containers}}}", "must be no more than 63")]
    public async Task A_pod_is_refused(string pod, string reason)
    {
        var yaml = $"{{apiVersion: v1, kind: Pod, {pod.Replace("LONG", new string('x', 64), StringComparison.Ordinal)}}}";

        var error = await FailsAsync(Api.ApplyAsync(TestCluster.Manifest(yaml), Cancel));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_namespace_cannot_have_a_security_level_that_does_not_exist()
    {
        var yaml = "{apiVersion: v1, kind: Namespace, metadata: {name: apps, labels: {pod-security.kubernetes.io/enforce: priviledged}}}";

        var error = await FailsAsync(Api.ApplyAsync(TestCluster.Manifest(yaml), Cancel));

        Assert.Equal(FailureReason.Rejected, error.Reason);
        Assert.Contains("must be one of privileged, baseline, restricted", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_worker_may_not_taint_itself_so_a_run_does_it_and_the_labels_follow()
    {
        const string Node = "- name: w2\n";
        const string Tainted = $"{Node}  labels: {{rack: r7}}\n  taints: {{dedicated: 'solana:PreferNoSchedule'}}\n";
        await cluster.KubectlAsync("taint node w2 other:PreferNoSchedule gone:PreferNoSchedule");
        // The list has no merge key, so kubectl's patch replaces it.
        await cluster.KubectlAsync("taint node w2 gone-");
        await cluster.ChangeSpecAsync(Node, Tainted);
        try
        {
            var run = await cluster.UpAsync();

            // Talos had the config by then, and its own update was refused.
            Assert.Contains("taints of its Node: add dedicated=solana:PreferNoSchedule", run.Error, StringComparison.Ordinal);
            Assert.Contains(PhaseIds.Taints, JournalReader.Effects(LastRun()).Select(effect => effect.Phase));
            Assert.Equal(["dedicated=solana:PreferNoSchedule", "other:PreferNoSchedule"], await ListTaintsAsync());
            Assert.Equal("r7", await cluster.KubectlAsync("get node w2 -o jsonpath={.metadata.labels.rack}"));

            await cluster.MustAsync("rollback", "--yes");
            Assert.Equal(["other:PreferNoSchedule"], await ListTaintsAsync());
        }
        finally
        {
            await cluster.ChangeSpecAsync(Tainted, Node);
            await cluster.KubectlAsync("taint node w2 other-");
            await cluster.UpAsync();
        }

        string LastRun() => Directory.GetDirectories(cluster.Folder.At(".slipway/rehearsal/runs")).Max(StringComparer.Ordinal)!;

        async Task<IEnumerable<string>> ListTaintsAsync() =>
            (await Api.NodesAsync(Cancel))
                .Single(node => node.Name == "w2")
                .Taints.Where(taint => taint.Effect == "PreferNoSchedule")
                .Select(taint => taint.ToString())
                .Order(StringComparer.Ordinal);
    }

    private static Task<SlipwayException> FailsAsync(Task call) => Assert.ThrowsAsync<SlipwayException>(() => call);

    private static async Task<SlipwayException> UntilFailsAsync(Func<int, Task> call)
    {
        var attempt = 0;
        Exception? error = null;
        await TestCluster.UntilAsync("the call fails", async () =>
            (error = await Record.ExceptionAsync(() => call(attempt++))) is not null
        );
        return Assert.IsType<SlipwayException>(error);
    }

    private static Manifest ConfigMap(string ns, string name, string data, bool ours = false) =>
        TestCluster.Manifest(
            $$"""
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: {{name}}, namespace: {{ns}}{{(ours ? ", labels: {app.kubernetes.io/managed-by: slipway}" : "")}} }
            data: { {{data}} }
            """
        );
}
