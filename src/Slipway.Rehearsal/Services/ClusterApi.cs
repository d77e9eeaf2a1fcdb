using Grpc.Core;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Cluster;

namespace Slipway.Rehearsal.Services;

/// <summary>
/// Serves <c>talosctl health</c>: the node checks the cluster and reports each change (Talos: pkg/cluster/check). Runs a subset of Talos'
/// checks, with the same messages.
/// </summary>
internal sealed class ClusterApi : ClusterService.ClusterServiceBase
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private static readonly (string Condition, Func<RehearsedCluster, string?> Problem)[] s_checks =
    [
        ("etcd to be healthy", cluster => cluster.Etcd is { HasQuorum: true } ? null : "no quorum"),
        ("all nodes to finish boot sequence", cluster => Waiting(cluster, node => node.Stage == MachineStage.Running)),
        ("all control plane static pods to be running", cluster => Waiting(cluster, node => !node.IsControlPlane || node.StaticPodsUp)),
        ("all k8s nodes to report ready", cluster => Waiting(cluster, node => node.KubernetesReady)),
    ];

    public override async Task HealthCheck(
        HealthCheckRequest request,
        IServerStreamWriter<HealthCheckProgress> responseStream,
        ServerCallContext context
    )
    {
        var node = NodeCall.Create(context).Node;
        if (node is not { IsControlPlane: true, Cluster: { } cluster })
        {
            throw SimulatedRpcException.NotServed("cluster health check is only available on control plane nodes");
        }

        var clock = node.Simulation.Clock;
        using var timeout = new CancellationTokenSource(request.WaitTimeout?.ToTimeSpan() ?? TimeSpan.Zero, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.CancellationToken);
        var discovered = NodeCall.Ask(context, _ => cluster.Discovered.Values.Select(member => $"\"{member.Info.Address}\"").ToList());
        await ReportProgressAsync($"discovered nodes: [{string.Join(' ', discovered)}]");
        foreach (var (condition, problem) in s_checks)
        {
            await ReportProgressAsync($"waiting for {condition}: ...");
            for (string? told = null; NodeCall.Ask(context, _ => problem(cluster)) is { } found; told = found)
            {
                if (found != told)
                {
                    await ReportProgressAsync($"waiting for {condition}: {found}");
                }

                try
                {
                    await Task.Delay(s_interval, clock, either.Token);
                }
                catch (OperationCanceledException)
                {
                    throw new RpcException(new Status(StatusCode.DeadlineExceeded, "context deadline exceeded"));
                }
            }

            await ReportProgressAsync($"waiting for {condition}: OK");
        }

        Task ReportProgressAsync(string message) =>
            responseStream.WriteAsync(new HealthCheckProgress { Message = message }, context.CancellationToken);
    }

    private static string? Waiting(RehearsedCluster cluster, Func<RehearsedNode, bool> isReady) =>
        cluster.Discovered.Values.Where(node => !isReady(node)).Select(node => node.Info.Address.ToString()).ToList()
            is { Count: > 0 } waiting
            ? $"some nodes are not ready: [{string.Join(' ', waiting)}]"
            : null;
}
