using System.ComponentModel;
using System.Net;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;

namespace Slipway.Core.Benchmarks.Effects;

/// <summary>Measures the network between two nodes with short-lived pods. A failed measurement records its reason.</summary>
/// <param name="tell">Receives progress messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkBench(ICluster cluster, PolicySpec policies, TimeProvider time, Action<string> tell)
{
    /// <summary>The maximum size of a Solana packet.</summary>
    private const int PacketBytes = 1232;
    private const int Packets = 200_000;
    private const int Port = 8001;
    private const int Connections = 1500;
    private const int Streams = 4;

    /// <summary>The error text for EADDRINUSE.</summary>
    private const string InUse = "Address already in use";

    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_latency = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_serving = TimeSpan.FromSeconds(60);

    /// <summary>The packets per second from one node above which the receiver's XDP filter drops packets; null if it drops none.</summary>
    internal int? FilterLimit { get; init; }

    /// <param name="from">The Kubernetes name of the sending node. If it equals the receiving node, the measured path has no NIC.</param>
    /// <exception cref="SlipwayException">The pods could not be placed.</exception>
    public async Task<NetworkMeasurements> RunAsync(
        string from,
        string to,
        ReadOnlyMemory<byte> program,
        CancellationToken cancellationToken
    )
    {
        var jupiter = await FindJupiterAsync(cancellationToken);
        tell($"placing pods on {string.Join(" and ", new[] { from, to }.Distinct())}");
        await using var probes = await ProbePods.PlaceAsync(
            cluster,
            program,
            [
                new ProbePod("client", from),
                new ProbePod("server", to) { Serve = Port },
                // Validators and their peers run on the host network.
                new ProbePod("peer", from) { HostNetwork = from != to, SeesBpf = true },
                new ProbePod("validator", to) { HostNetwork = true, SeesBpf = true },
                .. jupiter is null ? (ProbePod[])[] : [new("jupiter", from) { Namespace = jupiter, Labels = policies.JupiterLabels }],
            ],
            alone: true,
            time,
            cancellationToken
        );
        var server = probes.Address("server");
        var node = probes.Address("validator");

        tell("UDP to a gossip port");
        var gossip = await MeasureGossipAsync(probes, node, cancellationToken);
        tell("new connections, with and without a Service");
        var service = await TryAsync(probes, "client", Latency(probes.ServiceAddress("server")), cancellationToken);
        var direct = await TryAsync(probes, "client", Latency(server), cancellationToken);
        tell("the validator's RPC");
        var rpc = jupiter is null
            ? Measurement.Missing($"there is no namespace {policies.JupiterNamespace}, and only its pods may reach RPC")
            : await MeasureRpcAsync(probes, node, cancellationToken);
        tell("TCP throughput");
        var throughput = await TryAsync(probes, "client", ProbeCommand.Throughput(server, Port, Streams, s_short), cancellationToken);
        return new NetworkMeasurements
        {
            Gossip = gossip,
            Service = service,
            Direct = direct,
            Rpc = rpc,
            Throughput = throughput,
        };
    }

    private static ProbeCommand Latency(IPAddress address) => ProbeCommand.Latency(address, Port, Connections, s_latency);

    private static async Task<Measurement> TryAsync(ProbePods probes, string pod, ProbeCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return Measurement.From(await probes.RunAsync(pod, command, cancellationToken));
        }
        catch (SlipwayException error)
        {
            return Measurement.Missing(error.Message);
        }
    }

    private async Task<Measurement> MeasureRpcAsync(ProbePods probes, IPAddress node, CancellationToken cancellationToken)
    {
        var command = ProbeCommand.Rpc(node, policies.Rpc.First, Connections, s_latency);
        var measured = await TryAsync(probes, "jupiter", command, cancellationToken);
        return measured.Problem is { } problem ? Measurement.Missing($"no validator responds on the node: {problem}") : measured;
    }

    /// <summary>Returns the Jupiter namespace; null if it does not exist.</summary>
    private async Task<string?> FindJupiterAsync(CancellationToken cancellationToken) =>
        await cluster.GetAsync(new ManifestId("v1", "Namespace", "", policies.JupiterNamespace), cancellationToken) is null
            ? null
            : policies.JupiterNamespace;

    /// <summary>Measures UDP traffic to the highest gossip port that no validator uses.</summary>
    private async Task<GossipMeasurements> MeasureGossipAsync(ProbePods probes, IPAddress node, CancellationToken cancellationToken)
    {
        if (FilterLimit < NetworkFigures.GossipRate)
        {
            return GossipMeasurements.Missing(
                Measurement.Missing(
                    $"the XDP filter counts more than {FilterLimit:N0} packets/s from one node as a flood: choose a node without a "
                        + "validator by --to, or run 'slipway xdp mode observe' before, and 'slipway xdp mode guard' after"
                )
            );
        }

        for (var port = policies.Gossip.Last; port >= policies.Gossip.First; port--)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var serving = TryAsync(probes, "validator", ProbeCommand.Serve(port, s_serving), stop.Token);
            try
            {
                var flooding = TryAsync(probes, "peer", Rate(node, port, FilterLimit ?? 0), stop.Token);
                if (await Task.WhenAny(serving, flooding) == flooding)
                {
                    var flood = await flooding;
                    // Sample the BPF programs during the steady traffic, for a slightly shorter time.
                    var bpf = ProbeCommand.Bpf(s_short - TimeSpan.FromSeconds(2));
                    var receiving = TryAsync(probes, "validator", bpf, cancellationToken);
                    var sending = TryAsync(probes, "peer", bpf, cancellationToken);
                    var steady = await TryAsync(probes, "peer", Rate(node, port, NetworkFigures.GossipRate), cancellationToken);
                    return new GossipMeasurements(flood, steady, await receiving, await sending);
                }

                if (await serving is { Problem: { } problem } failed && !problem.Contains(InUse, StringComparison.Ordinal))
                {
                    return GossipMeasurements.Missing(failed);
                }
            }
            finally
            {
                await stop.CancelAsync();
                await ((Task)serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        var ports = $"{policies.Gossip.First} to {policies.Gossip.Last}";
        return GossipMeasurements.Missing(
            Measurement.Missing($"the validator uses all gossip ports ({ports}): choose a node without one by --to")
        );
    }

    private static ProbeCommand Rate(IPAddress node, int port, int perSecond) =>
        ProbeCommand.Rate(node, port, PacketBytes, Packets, perSecond, s_short);
}
