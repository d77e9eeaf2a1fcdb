using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Rehearsal.Kubernetes;

public sealed class NodeRegistrationTests
{
    /// <summary>The controllers write the first Node of a cluster while the next kubelet registers.</summary>
    [Fact]
    public async Task A_kubelet_that_registers_while_a_Node_is_written_causes_no_deadlock()
    {
        await using var cluster = await RehearsedCluster.StartAsync(new FakeTimeProvider());
        var kubelet = new RehearsedKubelet { Name = "late", Address = IPAddress.Parse("10.0.9.9") };
        var registering = new Thread(() => cluster.Api.RegisterNode(kubelet)) { IsBackground = true };
        var writing = new Thread(WriteWhileTheKubeletWaits) { IsBackground = true };

        writing.Start();

        Assert.True(writing.Join(TimeSpan.FromMinutes(1)) && registering.Join(TimeSpan.FromMinutes(1)), "each waits for the other's lock");

        void WriteWhileTheKubeletWaits()
        {
            lock (cluster.Store.Gate)
            {
                registering.Start();
                SpinWait.SpinUntil(() => registering.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
                cluster.Store.Put(BuiltInResources.Nodes, new JsonObject { ["metadata"] = new JsonObject { ["name"] = "first" } });
            }
        }
    }
}
