using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Kernel;
using YamlDotNet.RepresentationModel;

namespace Slipway.Testing.Simulation;

/// <summary>The configuration that the filter's agent gets on a worker from an unchanged spec of 'slipway init'.</summary>
/// <param name="Link">The name of the worker's NIC.</param>
internal sealed record InitialAgentConfig(string Json, string Link)
{
    /// <param name="options">Further options of 'slipway init'.</param>
    public static async Task<InitialAgentConfig> RenderAsync(string options, CancellationToken cancellationToken)
    {
        using var clock = VirtualClock.Leaping();
        await using var machines = await RehearsalHost.StartAsync(
            new RehearsalOptions
            {
                ControlPlanes = 1,
                Workers = 1,
                Talos = new ReleaseVersion(1, 13, 9),
                Kubernetes = new ReleaseVersion(1, 33, 5),
                Time = clock,
            },
            cancellationToken
        );
        var nodes = string.Join(',', machines.Nodes.Select(node => node.Address));
        var folder = Directory.CreateTempSubdirectory("slipway-init-");
        try
        {
            var rendered = Programs.Run(
                "bash",
                "-ec",
                $"""
                cd '{folder.FullName}'
                PATH='{AppContext.BaseDirectory}':$PATH
                slipway init --nodes {nodes} --offline {options} > cluster.yaml
                slipway secrets generate >&2
                slipway config render --node worker1 --show-secrets
                """
            );
            return new(FindAgentConfig(rendered), machines.Nodes[1].LinkName);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string FindAgentConfig(string machineConfig)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(machineConfig));
        var service = yaml
            .Documents.Select(document => (YamlMappingNode)document.RootNode)
            .Single(root => root.Children.ContainsKey("configFiles"));
        return service["configFiles"][0]["content"].ToString();
    }
}
