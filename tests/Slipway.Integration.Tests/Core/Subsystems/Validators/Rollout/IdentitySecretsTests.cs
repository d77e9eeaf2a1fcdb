using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

public sealed class IdentitySecretsTests
{
    private static readonly Keypair s_key = Keypairs.Generate();

    private static readonly PairObservation s_pair = new("main", "validators", "Vote", []);

    private static readonly DesiredState s_desired = WithKey(Sample.Desired());

    [Fact]
    public void One_plan_for_blank_machines_has_the_Secret_and_the_first_holder()
    {
        var plan = Planner.Plan(s_desired, Sample.Blank(s_desired));

        Assert.Equal([PhaseIds.Keys, PhaseIds.Validators, PhaseIds.Identities], plan.Actions.TakeLast(3).Select(action => action.Phase));
        Assert.Equal($"store the identity {s_key.PublicKey} of main", plan.Actions[^3].Summary);
    }

    [Theory]
    [InlineData(true, "main", "given", null, null)]
    [InlineData(true, "main", "Other", null, "holds Other")]
    [InlineData(true, "rpc", "Other", null, "holds no keypair")]
    [InlineData(false, "rpc", "given", null, "the identity of rpc")]
    [InlineData(false, "rpc", "Other", "Staked", "its staked identity is Staked")]
    [InlineData(false, "rpc", "Other", "given", null)]
    public void A_key_neither_replaces_another_nor_runs_twice(bool hasSecret, string owner, string stored, string? last, string? refusal)
    {
        var observed = Sample.Converged(s_desired);
        observed = observed with
        {
            Cluster = observed.Cluster with
            {
                Pairs = [s_pair with { HasSecret = hasSecret, LastIdentity = last == "given" ? s_key.PublicKey : last }],
                StoredIdentities = new Dictionary<string, string> { [owner] = stored == "given" ? s_key.PublicKey : stored },
            },
        };

        Assert.Matches(refusal ?? "^$", string.Concat(ChangeRefusals.Find(s_desired, observed)));
        Assert.Equal(hasSecret, IdentitySecrets.Plan(s_desired, observed) is []);
    }

    [Fact]
    public async Task An_answer_that_quotes_the_Secret_reaches_neither_error_nor_journal()
    {
        using var world = new FakeCluster(controlPlanes: 1, workers: 1);
        var sent = "";
        world.Desired = WithKey(world.Desired);
        world.OnManifest = manifest =>
        {
            if (manifest.Id.Kind == "Secret")
            {
                sent = $"{manifest.Content["data"]!["identity.json"]}"[..40];
                throw new SlipwayException(FailureReason.Rejected, $"a webhook denied {sent}");
            }
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => world.UpAsync(TestContext.Current.CancellationToken));

        Assert.Contains("refused Secret/validators/main-keys", error.Message, StringComparison.Ordinal);
        var files = Directory.EnumerateFiles(world.Folder.Path, "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.All(files.Append($"{error} {error.Found}"), text => Assert.DoesNotContain(sent, text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(
        "a.txt validator-keypair.json",
        """--type json -p '[{"op":"copy","from":"/data/validator-keypair.json","path":"/data/identity.json"}]'"""
    )]
    [InlineData("", "kubectl create secret generic main-keys -n validators --from-file=identity.json=FILE")]
    public async Task A_Secret_without_the_identity_ends_the_run_with_the_command_that_mends_it(string files, string command)
    {
        using var world = new FakeCluster(controlPlanes: 1, workers: 1);
        var cancel = TestContext.Current.CancellationToken;
        await world.UpAsync(cancel);
        var data = new JsonObject(
            files.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => KeyValuePair.Create(name, (JsonNode?)"W10="))
        );
        await world.ApplyAsync(PolicyJson.Object("v1", "Secret", "validators", "main-keys", "data", data), cancel);
        world.Desired = WithKey(world.Desired) with { Keypairs = new Dictionary<string, Keypair>() };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => world.UpAsync(cancel));

        Assert.StartsWith(
            "main has no identity: Secret/validators/main-keys has no key identity.json",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains(command, error.Hint, StringComparison.Ordinal);
    }

    private static DesiredState WithKey(DesiredState desired) =>
        desired with
        {
            Spec = desired.Spec with
            {
                Validators =
                [
                    new ValidatorSpec
                    {
                        Name = "main",
                        Image = "agave",
                        Nodes = ["w1"],
                        VoteAccount = "Vote",
                    },
                ],
            },
            Keypairs = new Dictionary<string, Keypair> { ["main"] = s_key },
        };
}
