using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Validators;

public sealed class ValidatorManifestCommandTests
{
    private const string Spec = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.13.0}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1}}
          - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: S3}}}
        """;

    [Theory]
    [InlineData("latest", true)]
    [InlineData("v4.4.0", false)]
    public async Task An_image_without_a_version_has_a_warning_with_the_version_that_is_assumed(string tag, bool isAssumed)
    {
        using var folder = new CommandFolder(Spec);

        var run = await folder.Run("validator", "manifest", "--node", "w1", "--image", $"anzaxyz/agave:{tag}");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("slipway validator restart w1", run.Out, StringComparison.Ordinal);
        Assert.Equal(isAssumed, run.Error.Contains("Agave 4.2 or newer is assumed", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false, "--memory", "230Gi")]
    public async Task A_limit_of_memory_that_nobody_chose_is_named(bool isNamed, params string[] flags)
    {
        using var folder = new CommandFolder(Spec);

        var run = await folder.Run(["validator", "manifest", "--node", "w1", "--image", "agave:v4.5.0", .. flags]);

        Assert.Equal((0, isNamed), (run.ExitCode, run.Error.Contains("230Gi", StringComparison.Ordinal)));
    }
}
