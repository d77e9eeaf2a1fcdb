using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Restore;

/// <summary>A restore brings back old Kubernetes objects, which must not start a second holder of a staked identity.</summary>
public sealed class RestoredHoldersTests : RunningEtcd
{
    private static readonly ValidatorSpec s_validator = PairBench.Validator;

    public RestoredHoldersTests()
    {
        var disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Serial = "L" } };
        var spec = Fake.Desired.Spec;
        var workers = spec.Workers.Select(node => node with { Disks = disks });
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.ControlPlanes, .. workers], Validators = [s_validator] } };
        WriteRecord("w1", "holder 5 x");
    }

    [Fact]
    public async Task Two_disks_that_record_a_holder_stop_the_restore()
    {
        WriteRecord("w2", "holder 4 x");

        await AssertFailsAsync("w2 and w1 could both start as the holder", () => PlanRestoreAsync());
    }

    [Theory]
    [InlineData("holder 5 x", 3, 5)]
    [InlineData("released 5 x", 3, 5)]
    [InlineData("holder 5 x", 7, 7)]
    public async Task The_restored_term_is_raised_to_that_of_the_disks_and_never_lowered(string record, long restored, long expected)
    {
        WriteRecord("w1", record);
        await Fake.ApplyAsync(ValidatorObjects.Term(s_validator.Name, s_validator.Namespace, restored), Cancel);

        await RunAsync(await PlanRestoreAsync());

        Assert.Equal(expected, (await Fake.ReadTermAsync(s_validator, Cancel)).Term);
    }

    [Fact]
    public async Task Workloads_that_ignore_the_record_are_deleted_except_on_the_holder()
    {
        var account = s_validator.VoteAccount!;
        var current = new StatefulSetView(PairBench.Sets[1]);
        var onSpare = CreateOldSet("w2", "/keys/vote.json");
        var sameAccount = CreateOldSet("w3", account);
        var oldPod = new Manifest(current.PodId, onSpare.Content["spec"]!["template"]!.AsObject());
        Manifest[] kept = [current.Manifest, CreateOldSet("w1", account), CreateOldSet("w4", "OtherAccount")];
        foreach (var manifest in kept.Concat([onSpare, sameAccount, oldPod]))
        {
            await Fake.ApplyAsync(manifest, Cancel);
        }

        List<ManifestId> deleted = [];
        Fake.OnDeleted = deleted.Add;

        await RunAsync(await PlanRestoreAsync());

        Assert.Equal([oldPod.Id, onSpare.Id, sameAccount.Id], deleted.Where(id => id.Namespace == s_validator.Namespace));
    }

    /// <summary>Creates a StatefulSet whose pod always starts with the staked key.</summary>
    private static Manifest CreateOldSet(string node, string voteAccount)
    {
        var set = PairBench.Sets[1];
        var json = set
            .Content.ToJsonString()
            .Replace(HolderScripts.Identity, "/keys/staked.json", StringComparison.Ordinal)
            .Replace(s_validator.VoteAccount!, voteAccount, StringComparison.Ordinal)
            .Replace("\"w2\"", $"\"{node}\"", StringComparison.Ordinal);
        return new(set.Id with { Name = $"old-{node}" }, JsonNode.Parse(json)!.AsObject());
    }

    private void WriteRecord(string node, string record)
    {
        var file = HolderScripts.RecordFile + HolderScripts.KeyOf(node, s_validator.VoteAccount!);
        Fake.Nodes[node].Files[$"/var/mnt/ledger/{file}"] = record;
    }
}
