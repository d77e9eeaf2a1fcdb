using Slipway.Talos.Connections;

namespace Slipway.Tests.Talos;

internal static class TestChannels
{
    /// <summary>For tests that are not about time limits: a machine that runs other suites can miss those of the product.</summary>
    public static TalosChannelFactory Patient { get; } = TalosChannelFactory.Create(TimeSpan.FromMinutes(1));
}
