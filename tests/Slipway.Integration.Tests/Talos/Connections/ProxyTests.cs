using System.Net;
using System.Net.Sockets;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;

namespace Slipway.Integration.Tests.Talos.Connections;

public sealed class ProxyTests
{
    private static readonly string s_password = $"{Guid.NewGuid():N}@/:#";

    [Theory]
    [InlineData("10.0.0.11", "", true)]
    [InlineData("127.71.0.1", "", false)]
    [InlineData("::1", "", false)]
    [InlineData("localhost", "", false)]
    [InlineData("10.0.0.11", "*", false)]
    [InlineData("10.0.0.11", "example.org, 10.0.0.0/24", false)]
    [InlineData("10.0.0.11", "10.0.0.1/24", false)]
    [InlineData("10.0.1.11", "10.0.0.0/24", true)]
    [InlineData("10.0.0.11", "10.0.0.1,0.11", true)]
    [InlineData("10.0.0.11", "10.0.0.11:50000", false)]
    [InlineData("10.0.0.11", "10.0.0.11:6443", true)]
    [InlineData("fd00::11", "fd00::/64", false)]
    [InlineData("fd00::11", "FD00:0::11", false)]
    [InlineData("fd00::11", "[fd00::11]:50000", false)]
    [InlineData("cp1.example.org", "Example.org", false)]
    [InlineData("example.org", "example.org:50000", false)]
    [InlineData("cp1.example.org", "*.example.org", false)]
    [InlineData("example.org", ".example.org", true)]
    [InlineData("badexample.org", "example.org", true)]
    public void NO_PROXY_is_read_as_Go_programs_read_it(string host, string exceptions, bool isProxied)
    {
        var variables = new Dictionary<string, string> { ["https_proxy"] = "bastion:3128", ["NO_PROXY"] = exceptions };

        var proxy = ProxySettings.FromEnvironment(name => variables.GetValueOrDefault(name)).Find(host, 50000);

        Assert.Equal(isProxied ? "the proxy http://bastion:3128 (HTTPS_PROXY)" : null, proxy?.ToString());
    }

    [Theory]
    [InlineData("http", "192.0.2.11")]
    [InlineData("http", "2001:db8::11")]
    [InlineData("socks5", "192.0.2.11")]
    [InlineData("socks5", "2001:db8::11")]
    [InlineData("socks5", "cp1.example")]
    public async Task A_blank_machine_is_reached_through_a_proxy_with_a_login(string scheme, string host)
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.InMaintenance());
        await using var proxy = new LoopbackProxy { Login = $"ops:{s_password}", Route = _ => "127.0.0.1" };

        await AskAsync(proxy.Url(scheme), host, server.Port);

        Assert.Equal([$"{host}:{server.Port}"], proxy.Asked);
        Assert.Single(server.Node.Calls);
    }

    [Theory]
    [InlineData("socks5", true, true)]
    [InlineData("socks5", false, false)]
    [InlineData("http", true, false)]
    public async Task An_endpoint_counts_as_refusing_only_if_the_proxy_says_so(string scheme, bool reportsRefusal, bool isRefused)
    {
        // The port is bound and does not listen, so it refuses connections and no other test can take it.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var endpoint = new Uri($"https://192.0.2.11:{((IPEndPoint)closed.LocalEndPoint!).Port}");
        await using var proxy = new LoopbackProxy { Route = _ => "127.0.0.1", ReportsRefusal = reportsRefusal };
        var settings = ProxySettings.FromUrl(proxy.Url(scheme));

        var error = await Assert.ThrowsAsync<ProxyException>(async () =>
            await TcpDialer.ConnectAsync(endpoint.Host, endpoint.Port, settings, TestContext.Current.CancellationToken)
        );

        Assert.Equal(isRefused ? EndpointOutageKind.Refused : EndpointOutageKind.NoReply, EndpointOutage.From(endpoint, error).Kind);
    }

    [Theory]
    [InlineData("http", "intern", FailureReason.BadInput, "rejects the user or password")]
    [InlineData("socks5", "intern", FailureReason.BadInput, "rejects the user or password")]
    [InlineData("http", "", FailureReason.BadInput, "needs a login")]
    [InlineData("socks5", "", FailureReason.BadInput, "needs a login")]
    [InlineData("http", "ops", FailureReason.Unreachable, "did not connect: 403 Forbidden")]
    [InlineData("socks5", "ops", FailureReason.Unreachable, "did not connect: not allowed")]
    [InlineData("ftp", "ops", FailureReason.BadInput, "is not the URL of a proxy")]
    public async Task A_refusal_names_the_proxy_and_not_its_password(string scheme, string user, FailureReason reason, string expected)
    {
        await using var proxy = new LoopbackProxy { Login = $"ops:{s_password}", Route = _ => null };

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            AskAsync(proxy.Url(scheme, user.Length == 0 ? "" : $"{user}:{s_password}"), "192.0.2.11", 50000)
        );

        Assert.Equal(reason, error.Reason);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(s_password[..32], error.ToString(), StringComparison.Ordinal);
    }

    private static async Task AskAsync(string url, string host, int port)
    {
        var proxy = ProxySettings.FromEnvironment(name => name == "HTTPS_PROXY" ? url : null);
        var target = new TalosTarget
        {
            Name = "cp1",
            Host = host,
            Port = port,
        };
        using var connection = TalosChannelFactory
            .Create(TimeSpan.FromMinutes(1), proxy)
            .Connect(target, TalosCredentials.Maintenance(null));
        await new SystemApi(connection).VersionAsync(TestContext.Current.CancellationToken);
    }
}
