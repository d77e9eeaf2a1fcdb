using Slipway.Core.Spec;
using Slipway.Core.Support;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Workload;

/// <summary>What 'validate' accepts in a validator's arguments must work in the other commands too.</summary>
public sealed class ArgumentUsesTests
{
    private const string Spec = """
        name: prod
        endpoint: https://10.0.0.11:6443
        talos: {version: v1.14.0}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1}}
          - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2},
             disks: {ledger: {serial: L1}, accounts: {serial: A1}}}
        validators:
          - name: main
            image: r.example/agave:v4.5.0
            nodes: [w1]
        """;

    [Theory]
    [InlineData("emptyDir: {}", "/data/ledger /data/accounts")]
    [InlineData("hostPath: {path: /var/index}", null)]
    public void Emptying_passes_over_a_folder_that_goes_with_the_pod(string volume, string? expected)
    {
        var spec = Read(
            $$"""
            arguments: --accounts-index-path /ram/index
            patch:
              spec:
                volumes: [{name: ram, {{volume}} }]
                containers: [{name: validator, volumeMounts: [{name: ram, mountPath: /ram}]}]
            """
        );

        var found = DataFolders.Find(new(ValidatorObjects.StatefulSet(spec, spec.Validators[0], spec.Nodes[1], ValidatorMemory.Default)));

        Assert.Equal(expected, found is null ? null : string.Join(' ', found.Emptied));
    }

    [Theory]
    [InlineData("arguments: [--private-rpc]", false)]
    [InlineData("arguments: --private-rpc", true)]
    [InlineData("nodeArguments: {w1: export TOKEN=a}", true)]
    public void Any_script_may_hold_a_secret(string keys, bool expected) =>
        Assert.Equal(expected, new SpecSecrets($"{Spec}\n    {keys}").HasAny);

    [Fact]
    public async Task The_command_line_is_printed_before_the_installer_is_built()
    {
        using var folder = new CommandFolder(Spec + "\nxdp: {mode: observe}");

        Assert.StartsWith("# main on w1", (await folder.Run("validator", "arguments")).Out, StringComparison.Ordinal);
    }

    private static ClusterSpec Read(string keys) => SpecReader.Read("cluster.yaml", Spec + $"\n{keys}".ReplaceLineEndings("\n    ")).Spec!;
}
