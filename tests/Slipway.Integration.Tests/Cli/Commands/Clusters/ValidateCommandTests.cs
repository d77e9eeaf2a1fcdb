using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Clusters;

/// <summary>What 'validate' calls valid, 'up' does not refuse; and every finding names a place that the user has.</summary>
public sealed class ValidateCommandTests
{
    private static readonly string s_recent = CommandFolder.Spec.Replace("v1.12.11", "v1.14.0", StringComparison.Ordinal);

    [Fact]
    public async Task A_spec_without_its_secrets_is_valid()
    {
        using var folder = new CommandFolder();
        File.Delete(folder.At("secrets.yaml"));

        var run = await folder.Run("validate");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Contains("cluster.yaml: valid: cluster prod, 1 control plane, 2 workers", run.Out, StringComparison.Ordinal);
        Assert.False(File.Exists(folder.At("secrets.yaml")));
    }

    [Theory]
    [InlineData("validate", "observe", "warning: xdp.mode: no node is marked as a validator, so no node gets the XDP filter")]
    [InlineData("extension installer", "off", "no node in the spec is a validator")]
    public async Task Without_a_validator_the_hint_names_the_profile_of_the_spec(string command, string mode, string expected)
    {
        using var folder = new CommandFolder(
            CommandFolder.Spec.Replace("profile: agave, ", "", StringComparison.Ordinal)
                + $"\nprofiles: {{validator-64: {{client: agave}}}}\nxdp: {{mode: {mode}}}\n"
        );

        var run = await folder.Run(command.Split(' '));

        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
        Assert.Contains("profile: validator-64", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("policies: {audit: false}", true)]
    // Talos' firewall opens all ports that a validator may choose.
    [InlineData("policies: {hostFirewall: true}", false)]
    [InlineData("policies: {gossip: 8000-8005}", true)]
    public async Task A_narrow_range_of_gossip_ports_is_told_to_whom_it_can_hurt(string part, bool told)
    {
        using var folder = new CommandFolder(CommandFolder.Spec + "\n" + part + "\n");

        Assert.Equal(told, (await folder.Run("validate")).Error.Contains("policies.gossip", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, "validate")]
    [InlineData(0, "schematic")]
    [InlineData(0, "config", "render")]
    [InlineData(0, "talosconfig")]
    public async Task A_choice_that_works_is_commented_where_somebody_decides_and_not_by_every_command(int times, params string[] command)
    {
        using var folder = new CommandFolder();

        var run = await folder.Run(command);

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Equal(times, run.Error.Split("Cilium 1.16 was not tested with Kubernetes 1.33").Length - 1);
    }

    [Theory]
    [InlineData("cp1=abc", "'abc' is not a fingerprint")]
    [InlineData("cp1", "'cp1' does not name a node")]
    [InlineData("cp9=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "the spec has no node 'cp9'")]
    public async Task What_is_wrong_with_a_trusted_fingerprint_is_said(string given, string expected)
    {
        using var folder = new CommandFolder();

        var run = await folder.Run("up", "--trust-fingerprint", given);

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "patches: {all: [typo.yaml]}",
        "typo.yaml:2:3: error: machine.sysctl: unknown field sysctl (all nodes); hint: did you mean sysctls?"
    )]
    [InlineData("patches: {all: [gone.yaml]}", "cluster.yaml:10:1: error: cannot read gone.yaml")]
    [InlineData(
        "patches:\n  # mine\n  worker:\n    - machine:\n        sysctls: {a.b: '1'}\n        nodeLabel: {}",
        "cluster.yaml:15:9: error: machine.nodeLabel: unknown field nodeLabel (val-1, val-2)"
    )]
    [InlineData("configs: {worker: gone.yaml}", "cannot read gone.yaml")]
    [InlineData("cilium: {values: {loadBalancer: {mode: DSRR}}}", "cluster.yaml:10:34: error: cilium.values.loadBalancer.mode")]
    [InlineData(
        "cilium:\n  values:\n    # a comment\n    hubble:\n\n      relya: {}",
        "cluster.yaml:15:7: error: cilium.values.hubble.relya"
    )]
    [InlineData("cilium: {chart: {folder: nowhere}}", "has no Chart.yaml")]
    [InlineData("xdp: {stake: {file: stake.json}}", "cannot read stake.json")]
    [InlineData("patches: {all: [limits.yaml]}", "limits.yaml:1:33: error: process.rlimits: no container can start")]
    public async Task Whatever_up_would_refuse_before_it_asks_a_node_is_found(string part, string expected)
    {
        using var folder = new CommandFolder(CommandFolder.Spec + "\n" + part + "\n");
        await File.WriteAllTextAsync(folder.At("typo.yaml"), "machine:\n  sysctl: {a.b: '1'}\n", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            folder.At("limits.yaml"),
            "machine: {sysctls: {fs.nr_open: '999'}}\n",
            TestContext.Current.CancellationToken
        );

        var run = await folder.Run("validate");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_form_is_told_at_the_line_of_the_patch_with_its_new_name()
    {
        using var folder = new CommandFolder(s_recent + "\npatches: {all: [dns.yaml, kubelet.yaml]}\n");
        await File.WriteAllTextAsync(
            folder.At("dns.yaml"),
            "machine: {network: {nameservers: [192.0.2.53]}}\n",
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(
            folder.At("kubelet.yaml"),
            "machine: {kubelet: {nodeIP: {validSubnets: [192.0.2.0/24]}}}\n",
            TestContext.Current.CancellationToken
        );

        var run = await folder.Run("config", "render");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Matches(@"dns\.yaml:1:21: error: .*on Talos 1\.14 this is ResolverConfig\.nameservers", run.Error);
        Assert.Matches(@"kubelet\.yaml:1:21: error: .*on Talos 1\.14 this is KubeNodeConfig\.nodeIP", run.Error);
        Assert.DoesNotContain("rendered for", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("patch.yaml", "install sops")]
    [InlineData("base.yaml", "install sops")]
    [InlineData("cluster.yaml", "sops decrypt cluster.yaml")]
    public async Task A_file_that_cannot_be_decrypted_is_one_error_with_a_next_step(string file, string hint)
    {
        using var other = new CommandFolder();
        using var folder = new CommandFolder(CommandFolder.Spec + "\npatches: {all: [patch.yaml]}\nconfigs: {worker: base.yaml}\n");
        await File.WriteAllTextAsync(folder.At("patch.yaml"), "machine: {sysctls: {a.b: '1'}}\n", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            folder.At("base.yaml"),
            (await other.Run("config", "render", "--node", "val-1", "--show-secrets")).Out,
            TestContext.Current.CancellationToken
        );
        const string encrypted =
            "machine:\n  token: ENC[AES256_GCM,data:aGk=,iv:aGk=,tag:aGk=,type:str]\nsops:\n  mac: "
            + "ENC[AES256_GCM,data:aGk=,iv:aGk=,tag:aGk=,type:str]\n  version: 3.9.0\n";
        await File.WriteAllTextAsync(folder.At(file), encrypted, TestContext.Current.CancellationToken);

        var run = await folder.Run("validate");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        var error = Assert.Single(run.Error.Split('\n'), line => line.Contains(": error: ", StringComparison.Ordinal));
        Assert.Contains($"{file} is encrypted by SOPS", error, StringComparison.Ordinal);
        Assert.Contains(hint, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("config redact", "<config>")]
    [InlineData("config diff", "<before> <after>")]
    [InlineData("config patch", "<base>")]
    [InlineData("extension push", "<image> <reference>")]
    public async Task Help_names_the_arguments_whatever_lies_in_the_folder(string command, string arguments)
    {
        var run = await CliRun.StartAsync([.. command.Split(' '), "--help"]);

        Assert.Contains($" {command} {arguments} ", run.Out, StringComparison.Ordinal);
    }
}
