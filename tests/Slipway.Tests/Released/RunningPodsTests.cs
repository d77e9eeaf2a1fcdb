using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Tests.Released;

/// <summary>
/// Shows that a new Slipway alone restarts no validator. The StatefulSet is one that format 4 or 5 made, from the same spec.
/// </summary>
public sealed class RunningPodsTests
{
    private static readonly string Spec = Read("cluster.yaml");

    [Theory]
    [InlineData(4, false)]
    [InlineData(4, true)]
    [InlineData(5, false)]
    [InlineData(5, true)]
    public void A_released_pod_runs_on_while_its_StatefulSet_gets_the_new_scripts(int format, bool wasTakenOver)
    {
        var released = Released(format);
        if (wasTakenOver)
        {
            PodJson.FindContainer(released.Pod!.Spec)!["command"]![2] = "the script of 'validator manifest'";
        }

        var updated = Update(released, Spec);
        var restarted = updated with { PodObject = Template(updated) };

        Assert.Equal("pod", Assert.Single(ValidatorSettings.Compare(Template(released), Template(updated))).Path);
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

    private static PairMember Released(int format = 4)
    {
        var set = Manifest.Read(JsonNode.Parse(Read("statefulsets.json", format))![0]!.AsObject());
        return new("w1", set, new SetView(set).Template.Json.DeepClone().AsObject());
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
