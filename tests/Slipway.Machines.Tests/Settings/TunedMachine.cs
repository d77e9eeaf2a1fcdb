using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.Machines.Tests.Booting;

namespace Slipway.Machines.Tests.Settings;

/// <summary>
/// One machine for all these tests, booted with the kernel arguments of the profile, and with those that Talos always has.
/// </summary>
public sealed class TunedMachine : IAsyncLifetime
{
    internal VirtualMachine Machine { get; private set; } = null!;

    public async ValueTask InitializeAsync() =>
        Machine = await VirtualMachine.StartAsync(
            new MachineRequest
            {
                Kernel = "6.18",
                Cpus = 4,
                // A page of 1 GiB has to fit between what the kernel needs itself. The computer gives only what the machine touches.
                Megabytes = 4096,
                Nics = [VirtualNic.Virtio],
                KernelArguments = string.Join(
                    ' ',
                    ["pti=on", "slab_nomerge", .. NodeLayout.Create(new TunedNode(ValidatorClient.Agave).Spec).KernelArguments]
                ),
            },
            TestContext.Current.CancellationToken
        );

    public ValueTask DisposeAsync() => Machine.DisposeAsync();
}

[CollectionDefinition(nameof(TunedMachine))]
public sealed class OnTunedMachine : ICollectionFixture<TunedMachine>;
