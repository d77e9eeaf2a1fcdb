using Slipway.Core.Secrets;
using Slipway.Core.Spec;

namespace Slipway.Core.Tests.Spec.Secrets;

public sealed class SpecCredentialsTests
{
    private const string NoRpc = "{mode: observe}";
    private const string NoSetting = "arguments: []";

    [Theory]
    [InlineData("{stake: {rpc: 'https://rpc.example/?api-key=VALUE'}}", NoSetting, "xdp.stake.rpc")]
    [InlineData("{stake: {rpc: 'https://rpc.example/${word}'}}", NoSetting, "variables.word")]
    [InlineData("{stake: {rpc: 'https://rpc.example/?api-key=${inFile}'}}", NoSetting, null)]
    [InlineData(NoRpc, "arguments: ['--relayer-url=https://me:VALUE@relayer.example']", "an argument of the validator main")]
    [InlineData(NoRpc, "arguments: ['--relayer-url=https://me:${word}@relayer.example']", "variables.word")]
    [InlineData(NoRpc, "arguments: ['--relayer-url=https://me:${inFile}@relayer.example']", null)]
    [InlineData(NoRpc, "variables: {API_TOKEN: VALUE}", "the variable API_TOKEN of the validator main")]
    [InlineData(NoRpc, "variables: {API_TOKEN: '${word}'}", "variables.word")]
    [InlineData(NoRpc, "variables: {ZONE: '${word}'}", null)]
    [InlineData(NoRpc, "variables: {RPC: 'https://rpc.example/VALUE/'}", "the variable RPC of the validator main")]
    [InlineData(NoRpc, "variables: {RPC: 'https://rpc.example/${inFile}/'}", null)]
    [InlineData(NoRpc, "variables: {AUTH: 'Bearer VALUE'}", "the variable AUTH of the validator main")]
    [InlineData(NoRpc, "arguments: 'export API_TOKEN=${word}'", "variables.word")]
    [InlineData(NoRpc, "patch: {metadata: {annotations: {token: VALUE}}}", "the validator main's patch.metadata.annotations.token")]
    [InlineData(NoRpc, "patch: {metadata: {annotations: {token: '${word}'}}}", "variables.word")]
    public void A_credential_is_found_where_the_spec_has_its_value(string xdp, string setting, string? key)
    {
        var text = $$"""
            name: lab
            endpoint: https://192.0.2.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.3}
            cilium: {version: v1.20.6}
            variables: {word: VALUE}
            variableFiles: [variables.yaml]
            xdp: {{xdp}}
            policies: {gossip: 8000-8030}
            nodes:
              - {name: cp1, address: 192.0.2.11, role: controlplane, install: {disk: /dev/sda} }
              - {name: w1, address: 192.0.2.21, role: worker, install: {disk: /dev/sda}, profile: agave, disks: {ledger: {serial: A} } }
            validators: [{name: main, image: "registry.example/agave:v4.5.0", cluster: testnet, nodes: [w1], {{setting}} }]
            """;
        var read = SpecReader.Read("cluster.yaml", text.Replace("VALUE", $"k1{Guid.NewGuid():N}", StringComparison.Ordinal));
        Assert.True(read.Spec is not null, string.Join('\n', read.Findings));

        var found = SpecCredentials.Find(read.Spec, _ => null);

        Assert.Equal(key, found.SingleOrDefault()?.Key);
    }

    [Theory]
    [InlineData("{name: DB_PASSWORD, value: letmein}", "extraEnv.DB_PASSWORD")]
    [InlineData("{name: AWS_SECRET_ACCESS_KEY, value: letmein}", "extraEnv.AWS_SECRET_ACCESS_KEY")]
    [InlineData("{name: DB_PASSWORD, value: '${password}'}", null)]
    [InlineData("{name: DB_PASSWORD, value: $(FROM_SECRET)}", null)]
    [InlineData("{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}", null)]
    [InlineData("{name: ZONE, value: frankfurt}", null)]
    public void The_value_of_an_environment_variable_is_judged_by_its_name(string entry, string? path) =>
        Assert.Equal(path, PlainSecrets.Find($"extraEnv: [{entry}]").SingleOrDefault());
}
