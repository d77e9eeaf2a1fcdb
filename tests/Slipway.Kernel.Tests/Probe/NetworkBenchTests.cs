using System.Net;
using System.Net.Sockets;
using Slipway.Core.Benchmarks;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Spec;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Kernel.Tests.Probe;

/// <summary>A whole 'bench network' with real traffic between network namespaces.</summary>
[Collection(nameof(Alone))]
public sealed class NetworkBenchTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_running_validator_keeps_its_ports_and_has_its_RPC_timed()
    {
        using var containers = new NamespacePods();
        var running = new List<IDisposable>();
        containers.Starting = (name, network, address) =>
        {
            if (name.EndsWith("-validator", StringComparison.Ordinal))
            {
                running.Add(new SolanaRpc(network, $"{address}:8899", new SolanaCluster("45.0.0")));
                var socket = network.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
                socket.Bind(new IPEndPoint(IPAddress.Any, 8002));
                running.Add(socket);
            }
        };
        await using var rehearsed = await StartAsync(containers);
        var figures = (await RunAsync(rehearsed, _ => { }, Token)).ToDictionary(figure => figure.Id);

        Assert.True(figures["gossip-rate"].Value > 0, figures["gossip-rate"].Unknown);
        Assert.True(figures["rpc-p99"].Value > 0, figures["rpc-p99"].Unknown);
        running.ForEach(one => one.Dispose());
    }

    [Theory]
    [InlineData(12_000, false)]
    [InlineData(50_000, true)]
    public async Task The_sender_stays_within_the_limit_of_the_filter(int limit, bool isMeasured)
    {
        using var containers = new NamespacePods();
        await using var rehearsed = await StartAsync(containers);

        var rate = (await RunAsync(rehearsed, _ => { }, Token, limit)).Single(figure => figure.Id == "gossip-rate");

        Assert.True(isMeasured ? rate.Value < 1.1 * limit : rate.Unknown?.Contains("as a flood", StringComparison.Ordinal), $"{rate}");
    }

    [Fact]
    public async Task An_interrupted_run_removes_its_pods()
    {
        using var containers = new NamespacePods();
        await using var rehearsed = await StartAsync(containers);
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Token);

        // The second thing that is told comes when the pods are there.
        var told = 0;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            RunAsync(
                rehearsed,
                _ =>
                {
                    if (++told == 2)
                    {
                        interrupt.Cancel();
                    }
                },
                interrupt.Token
            )
        );

        Assert.Equal(2, told);
        Assert.Empty(await PatientConnector.Create().Connect(rehearsed.Access).OwnedAsync("v1", "Pod", Token));
    }

    private static async Task<RehearsedCluster> StartAsync(NamespacePods containers)
    {
        var rehearsed = await containers.StartClusterAsync();
        var jupiter = """{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "jupiter"}}""";
        Assert.Equal(HttpStatusCode.Created, (await rehearsed.PostAsync("/api/v1/namespaces", jupiter)).Code);
        return rehearsed;
    }

    private static async Task<IReadOnlyList<BenchFigure>> RunAsync(
        RehearsedCluster rehearsed,
        Action<string> tell,
        CancellationToken cancellationToken,
        int? filterLimit = null
    )
    {
        var cluster = PatientConnector.Create().Connect(rehearsed.Access);
        var program = await File.ReadAllBytesAsync(Probes.File, Token);
        var bench = new NetworkBench(cluster, new PolicySpec(), TimeProvider.System, tell) { FilterLimit = filterLimit };
        return NetworkFigures.Create(await bench.RunAsync("worker-1", "worker-2", program, cancellationToken));
    }
}
