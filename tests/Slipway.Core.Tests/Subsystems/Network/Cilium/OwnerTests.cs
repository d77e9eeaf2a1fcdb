using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

/// <summary>Flux, Argo CD or somebody's running helm has Cilium's release, and nobody fights them.</summary>
public sealed class OwnerTests : DaemonTestBase
{
    private const string Flux = """{"labels": {"helm.toolkit.fluxcd.io/name": "cilium"}}""";
    private const string Argo = """{"annotations": {"argocd.argoproj.io/tracking-id": "cilium:apps/DaemonSet:kube-system/cilium"}}""";

    [Theory]
    [InlineData(Flux, "Flux", "flux", "label daemonset cilium helm.toolkit.fluxcd.io/name-")]
    [InlineData("""{"labels": {"kustomize.toolkit.fluxcd.io/name": "infra"}}""", "Flux", "flux", "kustomize.toolkit.fluxcd.io/name-")]
    [InlineData(Argo, "Argo CD", "argocd", "annotate daemonset cilium argocd.argoproj.io/tracking-id-")]
    [InlineData("""{"labels": {"app.kubernetes.io/instance": "cilium"}}""", "Argo CD", "argocd", "app.kubernetes.io/instance-")]
    public async Task Without_the_key_the_owner_is_named_and_all_else_is_applied(string metadata, string name, string key, string back)
    {
        await UpAsync();
        await TakeOverAsync(metadata, "v1.16.20");
        await Fake.DeleteAsync(Fake.Desired.Policies[0].Id, Cancel);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains(
            $"{name} manages Cilium, so Slipway leaves it alone: set cilium.owner: {key}.",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains(back, error.Message, StringComparison.Ordinal);
        Assert.Equal(1, Fake.Upgrades);
        Assert.NotNull(await Fake.GetAsync(Fake.Desired.Policies[0].Id, Cancel));
    }

    [Fact]
    public void A_label_that_the_chart_made_names_no_owner()
    {
        var recorded = new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.17.6", [])
        {
            Manifest = new("metadata: {labels: {app.kubernetes.io/instance: net}}"),
        };

        Assert.Null(
            ForeignRelease.FindOwner(
                CiliumOwner.Slipway,
                recorded,
                Parse("""{"metadata": {"labels": {"app.kubernetes.io/instance": "net"}}}""")
            )
        );
    }

    [Fact]
    public async Task With_the_key_Cilium_is_installed_once_and_the_owner_may_then_change_version_and_values()
    {
        Name(CiliumOwner.Flux);
        await UpAsync();
        await TakeOverAsync(Flux, "v1.18.2");
        Fake.Release!.Values["l2announcements"] = new JsonObject { ["enabled"] = true };

        var report = await UpAsync();
        var status = await JudgeAsync();

        Assert.Equal((1, true, "cilium-1.18.2, managed by Flux"), (Fake.Upgrades, status.Pending.IsAsWanted, status.Release));
        Assert.Contains(report.Warnings, warning => warning.EndsWith("set cilium.version: v1.18.2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_the_key_a_first_install_that_failed_is_repaired()
    {
        Name(CiliumOwner.Flux);
        await UpAsync();
        await TakeOverAsync("""{"annotations": {"meta.helm.sh/release-name": "cilium"}}""", "v1.16.19");
        Fake.Release = Fake.Release! with { Status = "failed" };

        await UpAsync();

        Assert.Equal(2, Fake.Upgrades);
    }

    [Fact]
    public async Task A_needed_value_is_judged_by_the_ConfigMap_and_not_by_the_record_of_day_0()
    {
        Name(CiliumOwner.ArgoCd);
        await UpAsync();
        await TakeOverAsync(Argo, "v1.16.19", """{"bpf-lb-acceleration": "native", "enable-hubble": "true"}""");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        const string Found = "Argo CD runs Cilium with loadBalancer.acceleration: native (the spec needs disabled)";
        Assert.Contains(Found, error.Message, StringComparison.Ordinal);
        Assert.StartsWith(Found, Assert.Single((await JudgeAsync()).Pending.Problems).Found, StringComparison.Ordinal);

        Fake.Nodes["w2"].IsDead = true;
        Assert.Contains((await JudgeAsync()).Findings, finding => finding.Problem.Contains(Found, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Firewalls_do_not_follow_a_routing_that_the_owner_does_not_run()
    {
        Name(CiliumOwner.Flux);
        await UpAsync();
        Fake.Desired = Fake.Desired with { CiliumValues = Parse("""{"routingMode": "native"}""") };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, "routingMode tunnel"), (error.Reason, error.Expected));
    }

    [Theory]
    [InlineData(true, "stop enforcing policies")]
    [InlineData(false, "test enforced policies")]
    public async Task A_change_of_the_mode_is_prepared_and_then_left_to_the_owner(bool audit, string summary)
    {
        Name(CiliumOwner.Flux);
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Policies = spec.Policies with { Enabled = true } } };
        Fake.Desired.CiliumValues["policyAuditMode"] = !audit;
        await UpAsync();
        Fake.Desired.CiliumValues["policyAuditMode"] = audit;

        Assert.StartsWith(summary, Assert.Single((await JudgeAsync()).Pending.Actions).Summary, StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Contains("Flux runs Cilium with policyAuditMode", error.Message, StringComparison.Ordinal);
        Fake.Release!.Values["policyAuditMode"] = audit;
        await UpAsync();

        Assert.Equal(1, Fake.Upgrades);
    }

    [Fact]
    public async Task The_daemon_repairs_a_policy_and_leaves_the_release_to_Flux()
    {
        await StartAsync(DaemonPolicy.Manage);
        await TakeOverAsync(Flux, "v1.16.19");
        Fake.Release!.Values["prometheus"] = new JsonObject { ["enabled"] = true };
        await Fake.DeleteAsync(Spec.Policies[0].Id, Cancel);

        Assert.True(await RoundAsync());

        Assert.NotNull(await Fake.GetAsync(Spec.Policies[0].Id, Cancel));
        Assert.False(await SettleAsync());
        Assert.Equal(1, Fake.Upgrades);
    }

    [Fact]
    public async Task A_rollback_leaves_a_release_that_Flux_has_taken_over_since()
    {
        await UpAsync();
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Cilium = spec.Cilium with { Version = new ReleaseVersion(1, 16, 20) } } };
        await UpAsync();
        await TakeOverAsync(Flux, "v1.16.20");

        var look = Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));
        var plan = (await Rollback.PrepareAsync(look, JournalReader.Runs(Fake.Folder)[^1], Cancel)).Plan;

        Assert.Empty(plan.Actions);
        Assert.Contains("cannot be undone: the change of Cilium, because Flux manages it now", plan.Warnings);
    }

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(1, true, true)]
    [InlineData(16, false, true)]
    public async Task A_pending_revision_is_cleared_only_when_it_is_old_or_Slipways(int minutes, bool isOwn, bool isCleared)
    {
        await UpAsync();
        Fake.Release = Fake.Release! with
        {
            Revision = 2,
            Status = "pending-upgrade",
            Began = Fake.Time.GetUtcNow().AddMinutes(-minutes),
            IsOfSlipway = isOwn,
            LastDeployed = Fake.Release,
        };

        var error = await Record.ExceptionAsync(UpAsync) as SlipwayException;

        Assert.Equal(isCleared ? 1 : 0, Fake.PendingCleared);
        Assert.Equal(isCleared ? null : FailureReason.Unsafe, error?.Reason);
        Assert.True(isCleared || error!.Hint!.EndsWith("'helm -n kube-system rollback cilium 1'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"enable-hubble": "false"}""")]
    [InlineData("{}")]
    public async Task Hubble_that_the_owner_has_switched_off_is_named_by_status_and_up_alike(string settings)
    {
        Name(CiliumOwner.Flux);
        await UpAsync();
        await TakeOverAsync(Flux, "v1.16.20", settings);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains("hubble.enabled: false (the spec needs true)", error.Message, StringComparison.Ordinal);
        Assert.Contains((await JudgeAsync()).Findings, finding =>
            finding.Problem.Contains("hubble.enabled: false", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(false, "run 'slipway up' first, which tests the policies, and only then set these values in Flux")]
    [InlineData(true, "now that the policies are tested, set these values in Flux")]
    public void The_trial_of_policies_comes_before_the_owner_enforces_them(bool isPrepared, string order)
    {
        var live = new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.17.6", Parse("""{"policyAuditMode": true}"""));

        Assert.Equal(order, OwnerRules.DescribeOrder(Fake.Desired, live, new(CiliumOwner.Flux), isPrepared));
    }

    private void Name(CiliumOwner owner) =>
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Cilium = Fake.Desired.Spec.Cilium with { Owner = owner } } };

    private async Task TakeOverAsync(string metadata, string version, string settings = """{"mtu": "9000", "enable-hubble": "true"}""")
    {
        var agent = $$"""{"name": "cilium-agent", "image": "registry.example:5000/cilium:{{version}}@sha256:0a"}""";
        var set = Parse($$"""{"metadata": {{metadata}}, "spec": {"template": {"spec": {"containers": [{{agent}}]} } } }""");
        await Fake.ApplyAsync(new Manifest(new("apps/v1", "DaemonSet", "kube-system", "cilium"), set), Cancel);
        await Fake.ApplyAsync(
            new Manifest(new("v1", "ConfigMap", "kube-system", "cilium-config"), Parse($$"""{"data": {{settings}} }""")),
            Cancel
        );
    }

    private static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();
}
