using System.Net;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Up;

/// <summary>Before day 0, a server with another CA answers at the endpoint.</summary>
public sealed class TakenEndpointTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nothing_is_installed_if_that_address_is_to_be_the_virtual_IP(bool isVirtual)
    {
        await using var stranger = await RehearsedCluster.StartAsync();
        using var connector = PatientConnector.Create();
        using var world = new FakeCluster(controlPlanes: 1, workers: 0);
        var (spec, address) = (world.Desired.Spec, IPAddress.Parse("10.0.0.10"));
        world.Endpoint = ClockPausingProxy.Create(
            connector.Connect(stranger.Access with { Ca = TestSecrets.Bundle.Etcd.Certificate }),
            world.Time
        );
        world.OnUpgrade = () => world.Endpoint = null;
        world.Desired = world.Desired with
        {
            Spec = spec with
            {
                Endpoint = new($"https://{address}:6443"),
                Network = spec.Network with { VirtualIp = isVirtual ? address : null },
                Nodes = [spec.Nodes[0] with { Interface = isVirtual ? new InterfaceSpec { Name = "eth0" } : null }],
            },
        };

        var plan = await world.Operations().PlanAsync(UpOperation.Create(), Cancel);
        var error = await Record.ExceptionAsync(() => world.UpAsync(Cancel));

        // Otherwise it is a load balancer, which may have a certificate of its own until it has a backend.
        var refusal = isVirtual ? "another server responds at the virtual IP 10.0.0.10" : null;
        Assert.Equal((refusal, refusal), (plan.Refusal?.Message, error?.Message));
        Assert.Equal(isVirtual, world.Nodes["cp1"].Config is null);
    }
}
