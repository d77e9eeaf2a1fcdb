using System.Text.Json.Nodes;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Journal;

public sealed class KeptFilesTests
{
    private const string Secret = "PLANTED-7f3a9c51";

    [Fact]
    public async Task A_runs_folder_has_configs_and_values_without_their_secrets()
    {
        using var world = new FakeCluster();
        world.Desired = world.Desired with
        {
            Configs = world.Desired.Configs.ToDictionary(
                pair => pair.Key,
                pair => new Sensitive(pair.Value.Reveal().Replace("token: secret", $"token: {Secret}", StringComparison.Ordinal))
            ),
            CiliumValues = new JsonObject
            {
                ["MTU"] = 9000,
                ["clustermesh"] = new JsonObject { ["apiserver"] = new JsonObject { ["tls"] = new JsonObject { ["key"] = Secret } } },
            },
        };

        await world.UpAsync(TestContext.Current.CancellationToken);

        var files = Directory
            .EnumerateFiles(world.Folder.Runs, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetFileName(path), File.ReadAllText);
        Assert.Contains("type: worker", files["w1.after.yaml"], StringComparison.Ordinal);
        Assert.Contains("MTU: 9000", files["cilium-values.yaml"], StringComparison.Ordinal);
        Assert.DoesNotContain(files, file => file.Value.Contains(Secret, StringComparison.Ordinal));
    }
}
