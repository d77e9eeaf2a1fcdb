using Slipway.Core.Support;
using Slipway.MachineConfig;

namespace Slipway.Core.Tests.Checks.Support;

public sealed class OperatorFilesTests
{
    private const string Spec = """
        # hunter-comment
        name: solana
        cilium:
          version: v1.16.19
          values: {podAnnotations: {team: hunter-value}, mtu: 9000}
        patches:
          all: [all.yaml, {machine: {files: [{content: hunter-patch}]}}]
        nodes:
          - {name: w1, patches: [{machine: {env: {A: hunter-node}}}]}

        """;

    [Theory]
    [InlineData("https://rpc.example?auth=hunter1")]
    [InlineData("https://rpc.example/hunterPath01/?api-key=hunter2")]
    [InlineData("https://rpc.example/v2/hunter")]
    [InlineData("https://rpc.example/?hunter=")]
    [InlineData("https://rpc.example#hunter")]
    [InlineData("https://me:hunter/hunter@rpc.example")]
    public void Only_the_host_of_a_URL_stays_in_a_spec_a_log_and_the_agents_config(string url)
    {
        var agent = $$"""
            apiVersion: v1alpha1
            kind: ExtensionServiceConfig
            name: slipway-xdp
            configFiles:
              - mountPath: /usr/local/etc/slipway/xdp.json
                content: '{"stake": {"rpc": "{{url}}"} }'
            """;

        Assert.All(
            [
                OperatorFiles.CleanSpec($"xdp: {{stake: {{rpc: \"{url}\"}}}}"),
                SecretPatterns.Mask($"GET {url} failed"),
                ConfigRedactor.Redact(agent),
            ],
            shown =>
            {
                Assert.DoesNotContain("hunter", shown, StringComparison.Ordinal);
                Assert.Contains("rpc.example", shown, StringComparison.Ordinal);
            }
        );
    }

    [Fact]
    public void A_URL_in_a_string_of_JSON_leaves_the_JSON_whole() =>
        Assert.Equal(
            """{"msg": "Get \"https://10.0.0.1:6443/api/v1/pods?watch=***\": EOF"}""",
            SecretPatterns.Mask("""{"msg": "Get \"https://10.0.0.1:6443/api/v1/pods?watch=true\": EOF"}""")
        );

    [Fact]
    public void A_spec_stays_readable_without_what_its_values_and_patches_may_hide()
    {
        var clean = OperatorFiles.CleanSpec(Spec);

        Assert.DoesNotContain("hunter", clean, StringComparison.Ordinal);
        foreach (var shown in (string[])["name: solana", "version: v1.16.19", "mtu: 9000", "all.yaml", "name: w1"])
        {
            Assert.Contains(shown, clean, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("validators: [{variables: {A: 'u=a,p=hunter', RUST_LOG: info}}]", "RUST_LOG: info")]
    [InlineData(
        "validators:\n- arguments: |\n    # hunter\n    export A=hunter\n    B=hunter\n    --rpc-threads 8 -n $A",
        "--rpc-threads 8"
    )]
    [InlineData("validators: [{nodeArguments: {w1: [--login, hunter, '--bam-url=http://hunter.example']}}]", "--login ***")]
    [InlineData("validators: [{arguments: \"A='--login hunter'; agave-validator $A\"}]", "--login ***")]
    [InlineData("validators:\n- arguments: --login me '--hunter' --rpc-threads 8", "--rpc-threads 8")]
    [InlineData("validators:\n- arguments: --login=\"a --ledger hunter\" --other 1", "--other ***")]
    [InlineData("validators:\n- arguments: --entrypoint \"-nhunter\"", "--entrypoint ***")]
    [InlineData("validators:\n- arguments: ['--a hunter', --login, --hunter, '--private-rpc']", "--private-rpc")]
    [InlineData("validators:\n- arguments: A=--hunter; --login $A", "--login ***")]
    [InlineData("validators:\n- arguments: A=hunter; N=8; --entrypoint $A:8001 --rpc-threads $N", "--rpc-threads 8")]
    [InlineData("validators:\n- arguments: A='--private-rpc --entrypoint=hunter'; agave-validator $A", "--entrypoint ***")]
    [InlineData("validators: [{patch: {spec: {containers: [{args: [hunter], env: [{name: A, value: hunter}]}]}}}]", "name: A")]
    [InlineData("validators: [{<<: {variables: {A: hunter}}, name: main}]", "name: main")]
    [InlineData("profiles: {a: {kernelArgs: [login=hunter-2A, iommu=pt]}}", "iommu=pt")]
    [InlineData("nodes: [{talos: {kernelArgs: [login=hunter-2A]}}]", "login=")]
    public void The_bundle_masks_what_keeps_a_spec_out_of_a_ConfigMap(string yaml, string shown)
    {
        var secrets = new SpecSecrets(yaml);

        Assert.True(secrets.HasAny);
        Assert.DoesNotContain("hunter", secrets.Shown, StringComparison.Ordinal);
        Assert.Contains(shown, secrets.Shown, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_hidden_in_values_is_known_wherever_it_appears()
    {
        const string values = "podAnnotations: {team: hunter-value}\nmtu: 9000\n";
        var hidden = OperatorFiles.FindHidden(values, ConfigRedactor.RedactOther(values));

        Assert.Equal("hunter-value", Assert.Single(hidden).Reveal());
    }

    [Theory]
    [InlineData("")]
    [InlineData("nodes: [")]
    [InlineData("just a text")]
    public void What_is_no_spec_is_no_crash(string yaml) => Assert.NotNull(OperatorFiles.CleanSpec(yaml));
}
