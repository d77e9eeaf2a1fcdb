using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Repository.Tests.Released;

/// <summary>
/// Shows that a new Slipway alone restarts no validator. The StatefulSet is one that a released format made, from the same validator.
/// </summary>
public sealed class RunningPodsTests
{
    private static readonly string Spec = Read("cluster.yaml");

    [Theory]
    [InlineData(4, false)]
    [InlineData(4, true)]
    [InlineData(5, false)]
    [InlineData(5, true)]
    [InlineData(6, false)]
    [InlineData(6, true)]
    [InlineData(7, false)]
    [InlineData(7, true)]
    [InlineData(8, false)]
    [InlineData(8, true)]
    [InlineData(9, false)]
    [InlineData(9, true)]
    public void A_released_pod_runs_on_while_its_StatefulSet_gets_the_new_scripts(int format, bool wasTakenOver)
    {
        var released = Released(format);
        if (wasTakenOver)
        {
            PodJson.FindContainer(released.Pod!.Spec)!["command"]![2] = "the script of 'validator manifest'";
        }

        var updated = Update(released, Spec);
        var restarted = updated with { PodObject = Template(updated) };

        var changes = ValidatorSettings.Compare(Template(released), Template(updated)).Select(change => change.Path);
        Assert.Equal(["arguments.--rpc-bind-address", "arguments.--known-validator", .. format >= 6 ? [] : (string[])["pod"]], changes);
        Assert.All([updated, Update(updated, Spec), Update(restarted, Spec)], member =>
        {
            Assert.False(IsDue(member));
            Assert.True(JsonNode.DeepEquals(Template(updated), Template(member)));
        });
    }

    [Theory]
    [InlineData("agave:v4.3.1", "agave:v4.3.2")]
    [InlineData("periodSeconds: 5", "periodSeconds: 6")]
    [InlineData("periodSeconds: 5", "periodSeconds: 5, exec: {command: [own]}")]
    [InlineData("cluster: testnet", "cluster: devnet")]
    [InlineData("cluster: testnet", "cluster: testnet\n  knownValidators: [5D1fNXzvv5NjV1ysLjirC4WY92RNsVH18vjmcszZd8on]")]
    public void A_changed_setting_makes_a_pod_due_until_it_is_taken_back(string from, string to)
    {
        var updated = Update(Released(), Spec);

        Assert.All([Released(), updated, updated with { PodObject = Template(updated) }], member =>
        {
            var changed = Update(member, Spec.Replace(from, to, StringComparison.Ordinal));
            Assert.True(IsDue(changed));
            Assert.False(IsDue(Update(changed, Spec)));
        });
    }

    [Theory]
    [InlineData("agave:v4.3.1", true, false)]
    [InlineData("agave:v4.3.2", true, true)]
    [InlineData("agave:v4.3.1", false, true)]
    public void An_error_about_a_validator_stops_up_unless_its_pods_are_seen_to_stay(string image, bool isSeen, bool stops)
    {
        var spec = SpecReader.Read("cluster.yaml", Spec.Replace("agave:v4.3.1", image, StringComparison.Ordinal)).Spec!;
        var fault = Diagnostic.ForFile("cluster.yaml", "a later rule") with { Stops = FaultScope.Validator("main") };
        var sample = Sample.Desired(controlPlanes: 1, workers: 2);
        var (desired, observed) = (sample with { Spec = spec, Faults = [fault] }, Sample.Converged(sample));
        PairObservation pair = new("main", "validators", spec.Validators[0].VoteAccount, [Released(6), Released(6, 1)]);
        observed = observed with { Cluster = observed.Cluster with { Pairs = isSeen ? [pair] : null } };

        Assert.Equal(stops, Record.Exception(() => SpecErrorRefusals.ThrowIfConcerned(desired, observed)) is BadInputException);
        Assert.Empty(SpecErrorRefusals.FindRefusals(desired with { Scope = new HashSet<string> { "w1" } }, observed));
    }

    private static PairMember Released(int format = 4, int index = 0)
    {
        var set = Manifest.Read(JsonNode.Parse(Read("statefulsets.json", format))![index]!.AsObject());
        return new(set.Id.Name, set, new StatefulSetView(set).Template.Json.DeepClone().AsObject());
    }

    private static PairMember Update(PairMember live, string text)
    {
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        var set = ValidatorObjects.StatefulSet(
            spec,
            spec.Validators[0],
            spec.Nodes[1],
            ValidatorSettings.FindMemory(live.PodObject)!,
            live
        );
        return live with { SetObject = set };
    }

    private static bool IsDue(PairMember member) => member.Pod!.Checksum != member.Set.Template.Checksum;

    private static JsonObject Template(PairMember member) => member.Set.Template.Json.AsObject();

    private static string Read(string name, int format = 4) => File.ReadAllText(Path.Combine(Snapshot.Folder, $"Format{format}", name));
}
