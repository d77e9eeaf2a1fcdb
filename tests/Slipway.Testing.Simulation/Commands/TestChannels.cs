using Slipway.Cli;
using Slipway.Talos.Connections;

namespace Slipway.Testing.Simulation.Commands;

internal static class TestChannels
{
    /// <summary>For tests that are not about time limits: a machine that runs other suites can miss those of the product.</summary>
    public static TalosChannelFactory Patient { get; } = TalosChannelFactory.Create(TimeSpan.FromMinutes(1));

    /// <summary>The same for a command: its variables, with a long request timeout unless they have one.</summary>
    public static Func<string, string?> WithPatience(Func<string, string?> variables) =>
        name => variables(name) ?? (name == RequestTimeoutSetting.Variable ? "1m" : null);
}
