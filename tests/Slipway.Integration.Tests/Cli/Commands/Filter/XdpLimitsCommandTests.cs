using System.Text;
using Slipway.Agent.Configuration;
using Slipway.Cli;
using Slipway.Cli.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Filter;

public sealed class XdpLimitsCommandTests
{
    private const string Spec =
        CommandFolder.Spec
        + """

            policies: {open: {feed: {ports: [20000/udp], from: [198.18.9.0/24]}}}
            xdp:
              known: [198.18.7.0/24]
              limits:
                staked: {total: none}
                roles: {serve-repair: {unknown: {source: {packetsPerSecond: 777}, newcomers: none}}}
            """;

    [Fact]
    public async Task Defaults_name_their_constants_and_changes_of_the_spec_are_marked()
    {
        using var folder = new CommandFolder(Spec);

        var run = await folder.Run("xdp", "limits");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Matches(@"tpu-quic +unknown .* 5000/2000 \[\d+\]", run.Out);
        Assert.Matches(@"serve-repair +unknown +777/777 \[spec\]", run.Out);
        Assert.Matches(@"gossip +staked .* none \[spec\]", run.Out);
        Assert.Matches(@"\nvote +40000\s", run.Out);
        Assert.Contains("MAX_CONNECTION_BURST", run.Out, StringComparison.Ordinal);
        Assert.Contains("198.18.7.0/24, 198.18.9.0/24", run.Out, StringComparison.Ordinal);
        Assert.Contains(
            "less than legitimate senders may send: serve-repair.unknown.source (9708/s)\n",
            run.Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Without_a_spec_it_prints_the_defaults_but_a_named_spec_must_exist()
    {
        using var folder = new CommandFolder();
        File.Delete(folder.At("cluster.yaml"));

        var run = await folder.Run("xdp", "limits");

        Assert.Equal((ExitCodes.Ok, ""), (run.ExitCode, run.Error));
        Assert.Matches(@"serve-repair +unknown +19416/", run.Out);
        Assert.Equal(ExitCodes.BadInput, (await folder.Run("xdp", "limits", "-f", "cluster.yaml")).ExitCode);
    }

    [Fact]
    public void The_command_and_the_agent_read_the_same_overrides()
    {
        var spec = SpecReader.Read("c", Spec).Spec!;

        var agent = ConfigReader.Read(Encoding.UTF8.GetBytes(AgentConfigJson.Render(spec, spec.Nodes[1]))).Config!;

        Assert.Equal(2, agent.Known.Count);
        Assert.Equal(3, agent.Limits.Overrides.Count);
        Assert.Equal(agent.Limits.Overrides, SpecLimits.ToOverrides(spec.Xdp.Limits));
    }
}
