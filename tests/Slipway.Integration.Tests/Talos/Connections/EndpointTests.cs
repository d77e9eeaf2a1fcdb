using System.Net.Sockets;
using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Connections;

/// <summary>A proxy decides which addresses can be reached. The fake endpoint answers also for the node that a call names.</summary>
public sealed class EndpointTests
{
    private const string Worker = "192.0.2.21";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.1", 50000)]
    [InlineData("127.0.0.1:50001", "127.0.0.1", 50001)]
    [InlineData("https://127.0.0.1:50000", "127.0.0.1", 50000)]
    [InlineData("https://Talos.example.org/", "talos.example.org", 443)]
    [InlineData("grpc://cp1", "cp1", 50000)]
    [InlineData("fd00:0::1", "fd00::1", 50000)]
    [InlineData("[fd00::1]", "fd00::1", 50000)]
    [InlineData("[fd00::1]:443", "fd00::1", 443)]
    [InlineData("https://[fd00::1]", "fd00::1", 443)]
    public void An_endpoint_may_have_a_scheme_and_a_port(string text, string host, int port) =>
        Assert.Equal(new TalosEndpoint(host, port), TalosEndpoint.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("cp1:")]
    [InlineData("cp1:0")]
    [InlineData("cp1:70000")]
    [InlineData("cp 1")]
    [InlineData("1.2.3")]
    [InlineData("10.0.0.0/24")]
    [InlineData("[fd00::1")]
    [InlineData("htps://cp1")]
    [InlineData("unix:///run/apid.sock")]
    public void Other_text_is_no_endpoint(string text) => Assert.Null(TalosEndpoint.Parse(text));

    [Fact]
    public async Task A_name_without_an_address_is_called_so()
    {
        // Too long for a DNS query, so none is sent.
        var name = $"{new string('a', 64)}.invalid";

        var error = await Assert.ThrowsAsync<SocketException>(() => TcpDialer.ConnectAsync(name, 50000, ProxySettings.None, Cancel));

        Assert.Equal($"DNS gives no address for the name {name}", error.Message);
    }

    [Fact]
    public async Task An_address_that_drops_packets_is_tried_once_and_not_for_each_call()
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var proxy = new LoopbackProxy { Route = host => host == Worker ? LoopbackProxy.Silent : host };
        // The silent address gets a head start of about a third of this time, which the test has to sit out.
        await using var fleet = CreateFleet(proxy, TimeSpan.FromSeconds(30), server);

        for (var call = 0; call < 3; call++)
        {
            var seen = await fleet.Node(At(Worker)).ObserveAsync(ObservationDepth.Stage, Cancel);
            Assert.Equal((NodeMode.Configured, "127.0.0.1", null), (seen.Mode, seen.Endpoint, seen.Fingerprint));
        }

        Assert.Single(proxy.Asked, $"{Worker}:50000");
        Assert.Equal(Worker, server.Node.Calls.Last().Headers.GetValue("node"));
    }

    [Fact]
    public async Task The_next_endpoint_takes_over_when_one_goes_away()
    {
        var first = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var second = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var proxy = new LoopbackProxy { Route = host => host == Worker ? null : host };
        await using var fleet = CreateFleet(proxy, first, second);
        second.Node.CutsConnections = true;
        Assert.Equal(NodeMode.Configured, (await fleet.Node(At(Worker)).ObserveAsync(ObservationDepth.Stage, Cancel)).Mode);

        await first.DisposeAsync();
        second.Node.CutsConnections = false;

        Assert.Equal(NodeMode.Configured, (await fleet.Node(At(Worker)).ObserveAsync(ObservationDepth.Stage, Cancel)).Mode);
    }

    [Fact]
    public async Task An_endpoint_without_the_CA_key_gets_no_call_to_forward()
    {
        var impostor = ScriptedNode.Configured().With(CosiKinds.MachineConfig, "v1alpha1", TestPki.MachineConfig(key: null));
        await using var server = await FakeTalosServer.StartAsync(impostor);
        await using var proxy = new LoopbackProxy { Route = host => host == Worker ? null : host };
        await using var fleet = CreateFleet(proxy, server);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => fleet.Node(At(Worker)).RebootAsync(Cancel));

        Assert.Contains("cannot verify that the machine is a control plane", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(server.Node.Calls, call => call.Headers.Get("node") is not null);
    }

    [Fact]
    public async Task An_endpoint_does_not_stand_in_for_a_tunnel_that_is_down()
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var proxy = new LoopbackProxy { Route = host => host == "127.0.0.2" ? null : host };
        await using var fleet = CreateFleet(proxy, server);

        var seen = await fleet.Node(At("127.0.0.2")).ObserveAsync(ObservationDepth.Stage, Cancel);

        Assert.Contains("treats this loopback address as its own", seen.Failure?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tls: failed to verify certificate: x509: certificate signed by unknown authority", "reach a blank machine directly")]
    [InlineData("dial tcp 192.0.2.21:50000: connect: no route to host", "cannot reach it: Unavailable: dial tcp")]
    public async Task A_node_out_of_reach_is_reported_with_both_routes(string detail, string expected)
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var proxy = new LoopbackProxy { Route = host => host == Worker ? null : host };
        await using var fleet = CreateFleet(proxy, server);
        server.Node.ForwardingFailure = new Status(StatusCode.Unavailable, detail);

        var seen = await fleet.Node(At(Worker)).ObserveAsync(ObservationDepth.Stage, Cancel);

        Assert.Equal((NodeMode.Unreachable, false), (seen.Mode, seen.IsBlank));
        Assert.Contains("403 Forbidden", seen.Failure?.Message, StringComparison.Ordinal);
        Assert.Contains(expected, seen.Failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_survey_asks_all_nodes_over_one_connection()
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var proxy = new LoopbackProxy { Route = host => host == "127.0.0.1" ? host : null };
        await using var fleet = CreateFleet(proxy, server);

        // The endpoint would answer for the tunnel at the loopback address itself.
        var answers = await fleet.SurveyServicesAsync([At(Worker), At("192.0.2.22"), At("127.0.0.2")], Cancel);

        Assert.Equal([Worker, "192.0.2.22"], answers.Keys.Order(StringComparer.Ordinal));
        Assert.Single(proxy.Asked);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_survey_leaves_out_what_an_impostor_or_a_failing_endpoint_is_asked(bool isImpostor)
    {
        var node = ScriptedNode.Configured();
        node = isImpostor ? node.With(CosiKinds.MachineConfig, "v1alpha1", TestPki.MachineConfig(key: null)) : node;
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var proxy = new LoopbackProxy { Route = host => host == "127.0.0.1" ? host : null };
        await using var fleet = CreateFleet(proxy, server);
        server.Node.ForwardingFailure = isImpostor ? null : new Status(StatusCode.Unavailable, "no route to host");

        Assert.Empty(await fleet.SurveyServicesAsync([At(Worker), At("192.0.2.22")], Cancel));
        Assert.DoesNotContain(server.Node.Calls, call => call.Headers.Get("node") is not null);
    }

    private static TalosFleet CreateFleet(LoopbackProxy proxy, params FakeTalosServer[] endpoints) =>
        CreateFleet(proxy, TimeSpan.FromMinutes(5), endpoints);

    private static TalosFleet CreateFleet(LoopbackProxy proxy, TimeSpan connectTimeout, params FakeTalosServer[] endpoints)
    {
        var identity = TestPki.Cluster.EcdsaClient("os:admin");
        var channels = new TalosChannelFactory
        {
            Proxy = ProxySettings.FromUrl(proxy.Url()),
            ConnectTimeout = connectTimeout,
            Deadlines = TestChannels.Patient.Deadlines,
        };
        return new TalosFleet(TestPki.Time, TestPki.Cluster.Ca.Certificate, () => identity, channels)
        {
            Endpoints = new TalosEndpoints([.. endpoints.Select(server => new TalosEndpoint("127.0.0.1", server.Port))]),
        };
    }

    private static NodeSpec At(string address) => Slipway.Cli.Composition.TalosconfigNodes.NodeAt(address);
}
