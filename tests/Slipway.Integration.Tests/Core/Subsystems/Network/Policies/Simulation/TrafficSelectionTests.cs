using System.Net;
using Slipway.Cli.Commands.Network;
using Slipway.Cli.Filter;
using Slipway.Cli.Input;
using Slipway.Core.Filter;
using Slipway.Core.Flows;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Policies.Simulation;

/// <summary>Tests the XDP filter's part in 'policy simulate --live', and the selection of 'flows'.</summary>
public sealed class TrafficSelectionTests
{
    [Theory]
    [InlineData(FilterMode.Guard, "203.0.113.9", 8001, PolicyOutcome.Dropped, "bans 203.0.113.9 in mode guard")]
    [InlineData(FilterMode.Observe, "203.0.113.9", 8001, PolicyOutcome.Allowed, "drops nothing in mode observe")]
    [InlineData(FilterMode.Guard, "203.0.113.9", 9100, PolicyOutcome.Allowed, "no policy restricts ingress")]
    [InlineData(FilterMode.Guard, "203.0.113.200", 8001, PolicyOutcome.Allowed, "protects the port in mode guard")]
    [InlineData(null, "203.0.113.9", 8001, PolicyOutcome.Unknown, "could not be read")]
    public void The_filter_drops_banned_senders_on_its_ports(FilterMode? mode, string from, int port, PolicyOutcome outcome, string reason)
    {
        var tables = new AgentTables
        {
            WrittenAt = default,
            Mode = mode ?? default,
            Ports =
            [
                new()
                {
                    Protocol = "udp",
                    First = 8000,
                    Last = 8030,
                    Role = PortRole.Gossip,
                },
            ],
            Peers =
            [
                new() { Network = "203.0.113.0/24", Class = PeerClass.Banned },
                new() { Network = "203.0.113.192/26", Class = PeerClass.Operator },
            ],
        };
        var report = new NodeFilterReport
        {
            Node = "val-1",
            Address = "10.0.0.21",
            Tables = mode is null ? null : tables,
            Protection = new(mode == FilterMode.Guard ? FilterState.Protecting : FilterState.Observing, null),
        };
        var simulation = new PolicySimulation([]) { Filters = new FilterSimulation([report]) };
        var node = NetworkEndArgument.Parse(Clusters.Usual, "--to", "val-1");

        var verdict = simulation.Judge(NetworkEnd.Outside(IPAddress.Parse(from)), node, port, Transport.Udp);

        Assert.Equal(outcome, verdict.Outcome);
        Assert.EndsWith(reason, verdict.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "", "outside node pod")]
    [InlineData("203.0.113.9", "", "outside")]
    [InlineData("203.0.113.0/24 val-1", "", "outside node")]
    [InlineData("jupiter/", "", "pod")]
    [InlineData("jupiter/web", "", "")]
    [InlineData("", "8899", "outside pod")]
    [InlineData("", "8899/udp", "node")]
    [InlineData("val-1", "8899", "")]
    public void Flows_are_selected_by_source_and_port(string from, string port, string expected)
    {
        var tcp = new Flow { Protocol = "TCP", DestinationPort = 8899 };
        (string Name, Flow Flow)[] flows =
        [
            ("outside", tcp with { Source = new() { Address = "203.0.113.9" } }),
            (
                "node",
                tcp with
                {
                    Source = new() { Address = "10.0.0.21" },
                    Protocol = "UDP",
                }
            ),
            (
                "pod",
                tcp with
                {
                    Source = new()
                    {
                        Address = "10.244.1.7",
                        Namespace = "jupiter",
                        Pod = "api-1",
                    },
                }
            ),
        ];
        var selection = new FlowSelection(
            [.. Split(from).Select(text => FlowsCommand.ParseSource(Clusters.Usual, text))],
            PortArgument.ParseAll(Split(port))
        );

        Assert.Equal(Split(expected), flows.Where(one => selection.Matches(one.Flow)).Select(one => one.Name));
        Assert.Equal(IPAddress.TryParse(from, out var address) ? address : null, selection.OnlyAddress);

        static string[] Split(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [Theory]
    [InlineData("val-9")]
    [InlineData("203.0.113.0/99")]
    [InlineData("jupiter/app=api")]
    public void A_source_that_can_match_no_flow_is_refused(string text) =>
        Assert.Throws<BadInputException>(() => FlowsCommand.ParseSource(Clusters.Usual, text));
}
