using Slipway.Cli.Input;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Clusters;

public sealed class IdentityOptionTests
{
    internal static readonly Keypair Vote = Keypairs.Generate();

    internal static readonly string Spec = $$$"""
        name: prod
        endpoint: https://127.0.0.1:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.33.5}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 127.0.0.1, role: controlplane, install: {serial: S0}}
          - {name: w1, address: 127.0.0.2, role: worker, profile: agave, disks: {ledger: {serial: L1}}, install: {serial: S1}}
          - {name: w2, address: 127.0.0.3, role: worker, profile: agave, disks: {ledger: {serial: L2}}, install: {serial: S2}}
          - {name: w3, address: 127.0.0.4, role: worker, profile: agave, disks: {ledger: {serial: L3}}, install: {serial: S3}}
        validators:
          - {name: main, image: "r.example/agave:v4.5.0", cluster: testnet, voteAccount: {{{Vote.PublicKey}}}, nodes: [w1, w2]}
          - {name: rpc, image: "r.example/agave:v4.5.0", cluster: testnet, nodes: [w3]}
        """;

    [Theory]
    [InlineData("key", "main=FILE or rpc=FILE")]
    [InlineData("main=PASTED", "was not found")]
    [InlineData("main=cut", "is not a keypair")]
    [InlineData("main=-", "is not a keypair")]
    [InlineData("main=damaged", "does not match its private key")]
    [InlineData("main=vote", "keypair of its voteAccount")]
    [InlineData("main=key --identity rpc=key", "given twice")]
    [InlineData("main=key --node w1", "leave out --node")]
    public async Task A_wrong_key_is_refused_before_any_machine_is_asked_and_is_not_printed(string words, string expected)
    {
        using var folder = new CommandFolder(Spec);
        var (key, vote) = (Keypairs.Generate().Json.Reveal(), Vote.Json.Reveal());
        var damaged = string.Join(',', key.Split(',')[..32].Concat(vote.Split(',')[32..]));
        foreach (var (name, text) in new[] { ("key", key), ("cut", key[..^9]), ("damaged", damaged), ("vote", vote) })
        {
            await File.WriteAllTextAsync(folder.At(name), text, TestContext.Current.CancellationToken);
        }

        var run = await folder.Run(["up", "--identity", .. words.Replace("PASTED", key, StringComparison.Ordinal).Split(' ')]);

        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
        Assert.Equal(3, run.ExitCode);
        Assert.DoesNotContain(key[1..30], run.Out + run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("main=keys/staked")]
    [InlineData("link")]
    public async Task Git_ignores_the_key_itself_also_when_the_spec_has_an_error(string value)
    {
        using var folder = new CommandFolder($"{Spec}\ntypo: 1");
        Directory.CreateDirectory(folder.At(".git"));
        Directory.CreateDirectory(folder.At("keys"));
        await File.WriteAllTextAsync(folder.At("keys/staked"), Keypairs.Generate().Json.Reveal(), TestContext.Current.CancellationToken);
        File.CreateSymbolicLink(folder.At("link"), "keys/staked");

        var run = await folder.Run("up", "--identity", value);

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("/staked", await File.ReadAllLinesAsync(folder.At("keys/.gitignore"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public void A_validator_and_its_nodes_stand_for_each_other()
    {
        var spec = SpecReader.Read("cluster.yaml", Spec).Spec!;

        Assert.Equal(["w1", "w2", "w3"], ValidatorNames.ToNodes(spec, ["main,127.0.0.4"], "node"));
        Assert.Equal("w3", ValidatorNames.ToNode(spec, ["rpc"], "node"));
        Assert.Equal("main", ValidatorNames.Find(spec, "w2", "validator")?.Name);
        Assert.Equal(
            "w1 or w2",
            Assert.Throws<BadInputException>(() => ValidatorNames.ToNode(spec, ["main"], "node")).Diagnostics[0].Expected
        );
    }
}
