using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Running;
using Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;
using Slipway.MachineConfig;

namespace Slipway.Core.Tests.Engine.Execution;

/// <summary>A colleague has applied a newer spec than the one in this checkout.</summary>
public sealed class OutdatedSpecTests : RunningEtcd
{
    private const string Notice = "this spec is out of date";

    [Fact]
    public async Task A_run_for_one_node_does_not_end_the_notice()
    {
        var older = await ApplyTwoSpecsAsync();
        Fake.Desired = older with { Scope = new HashSet<string> { "w1" } };

        await Fake.Operations().RunAsync(UpOperation.Create(), Cancel);

        Assert.StartsWith(Notice, await FindNoticeAsync(older, UpOperation.Create()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_of_a_reprovision_starts_with_the_notice()
    {
        var older = await ApplyTwoSpecsAsync();

        Assert.StartsWith(Notice, await FindNoticeAsync(older, NodeOperations.Reprovision("w1")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_does_not_end_the_notice()
    {
        var older = Fake.Desired;
        await UpAsync();
        var inSnapshot = Manifest.Read((await Fake.GetAsync(SpecHistoryStore.Id, Cancel))!);
        await ApplyNewerSpecAsync();
        await Fake.ApplyAsync(inSnapshot, Cancel);

        await RunAsync(await PlanRestoreAsync());

        Assert.StartsWith(Notice, await FindNoticeAsync(older, UpOperation.Create()), StringComparison.Ordinal);
    }

    /// <returns>The older one.</returns>
    private async Task<DesiredState> ApplyTwoSpecsAsync()
    {
        var older = Fake.Desired;
        await UpAsync();
        await ApplyNewerSpecAsync();
        return older;
    }

    private Task<RunReport> ApplyNewerSpecAsync()
    {
        const string Setting = "---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n";
        var configs = Fake.Desired.Configs.ToDictionary(node => node.Key, node => new Sensitive(node.Value.Reveal() + Setting));
        Fake.Desired = Fake.Desired with { Configs = configs };
        return Fake.Operations().RunAsync(UpOperation.Create(), Cancel);
    }

    private async Task<string?> FindNoticeAsync(DesiredState spec, Operation operation)
    {
        Fake.Desired = spec;
        return (await Fake.Operations().PlanAsync(operation, Cancel)).Plan.SpecNotice;
    }
}
