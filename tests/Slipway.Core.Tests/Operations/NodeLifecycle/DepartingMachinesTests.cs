using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

public sealed class DepartingMachinesTests : RunTestBase
{
    private const string MaintenanceAddress = "192.0.2.5";

    [Theory]
    [InlineData("w1", MaintenanceAddress)]
    [InlineData("w2", "10.0.0.101")]
    public async Task The_machine_at_the_maintenance_address_is_the_node_only_if_the_hostname_matches(string hostname, string expected)
    {
        var node = Fake.Nodes["w1"].Spec with { MaintenanceAddress = MaintenanceAddress };
        var machines = new Dictionary<string, FakeNode>
        {
            [node.Address] = new(node, Fake) { IsDead = true },
            [MaintenanceAddress] = new(node, Fake) { Config = Fake.Desired.Configs[hostname], Hostname = hostname },
        };

        var located = await DepartingMachines.LocateAsync(CreateContext(machines), node, Cancel);

        Assert.Equal(expected, located.Address);
    }

    private RunContext CreateContext(Dictionary<string, FakeNode> machinesByAddress)
    {
        var fleet = Stub.Create<ITalosFleet>((_, arguments) => machinesByAddress[((NodeSpec)arguments[0]!).Address]);
        var run = Fake.Context(new ReadOnlyJournal(""));
        return new()
        {
            Desired = run.Desired,
            Ports = run.Ports with { Fleet = fleet },
            Options = run.Options,
            Folder = run.Folder,
            Journal = run.Journal,
        };
    }
}
