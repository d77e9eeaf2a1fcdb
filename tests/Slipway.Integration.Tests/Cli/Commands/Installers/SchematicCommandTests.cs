using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Installers;

public sealed class SchematicCommandTests
{
    [Fact]
    public async Task An_installer_that_the_users_own_config_names_is_told_as_a_run_keeps_it()
    {
        using var folder = new CommandFolder(CommandFolder.Spec + "\nconfigs: {worker: worker.yaml}\n");
        await File.WriteAllTextAsync(
            folder.At("worker.yaml"),
            "machine: {type: worker, install: {image: 'registry.internal/own-installer:v1.12.0'}}\n",
            TestContext.Current.CancellationToken
        );

        var run = await folder.Run("schematic", "--node", "val-2");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Contains("val-2: registry.internal/own-installer:v1.14.0", run.Out, StringComparison.Ordinal);
    }
}
