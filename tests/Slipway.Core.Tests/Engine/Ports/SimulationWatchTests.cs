using Slipway.Core.Ports;

namespace Slipway.Core.Tests.Engine.Ports;

public sealed class SimulationWatchTests
{
    [Theory]
    [InlineData("http://127.0.0.1/", true)]
    [InlineData("http://192.0.2.1/", false)]
    public async Task The_path_of_the_spec_is_sent_only_to_a_simulator_on_a_loopback_address(string address, bool isSent)
    {
        SimulationWatch.Start(() => { });
        SimulationWatch.ShareSpec("/home/ann/cluster.yaml");
        using var server = new StubSimulator();
        using var client = new HttpClient(SimulationWatch.Wrap(server));

        using var first = await client.GetAsync(new Uri(address), TestContext.Current.CancellationToken);
        using var second = await client.GetAsync(new Uri(address), TestContext.Current.CancellationToken);

        Assert.Equal([false, isSent], server.HadSpecHeader);
    }

    /// <summary>Responds in memory, without a connection.</summary>
    private sealed class StubSimulator : HttpMessageHandler
    {
        public List<bool> HadSpecHeader { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HadSpecHeader.Add(request.Headers.Contains(SimulationWatch.SpecHeader));
            return Task.FromResult(new HttpResponseMessage { Headers = { { SimulationWatch.Header, "1" } } });
        }
    }
}
