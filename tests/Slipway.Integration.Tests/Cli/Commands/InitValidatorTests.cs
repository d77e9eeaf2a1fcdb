using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Extension;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed class InitValidatorTests : IDisposable
{
    private const string Image = "--image registry.example/agave:v4.5.0";

    private const string Voting = "--cluster mainnet-beta --vote-account Vote111111111111111111111111111111111111111";

    private const string Whole = $"{Image} {Voting}";

    private readonly CommandFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_first_two_workers_get_the_validator_and_the_missing_installer_hides_no_mistake()
    {
        var draft = await InitAsync(3, $"--control-planes 1 {Whole} -- --rpc-threads 8");

        Assert.True(draft.ExitCode == 0, draft.Error);
        var spec = SpecReader.ReadForInstallers("cluster.yaml", draft.Out).Spec!;
        Assert.Equal([2, 2, 0], spec.Workers.Select(node => node.Disks.Count));
        Assert.Equal(["--rpc-threads", "8"], spec.Validators[0].Arguments.Texts);
        Assert.Equal(PublicCluster.Find("mainnet")!.KnownValidators, spec.Validators[0].KnownValidators);
        Assert.True(spec.Validators[0].HasRpcService);

        using var right = new CommandFolder(draft.Out);
        using var wrong = new CommandFolder(draft.Out.Replace("[worker1, worker2]", "[worker1, worker3]", StringComparison.Ordinal));
        var validation = await right.Run("validate");
        Assert.True(validation.ExitCode == 0, validation.Error);
        Assert.DoesNotContain("extension installer", draft.Out + draft.Error + validation.Error, StringComparison.Ordinal);
        Assert.Matches("worker3 is not for a validator", (await wrong.Run("validate")).Error);
    }

    [Theory]
    [InlineData(0, Image, "needs --cluster and --vote-account")]
    [InlineData(0, "127.0.0.9", "unexpected argument")]
    [InlineData(0, Whole, "needs a worker")]
    [InlineData(1, $"{Image} --cluster testnet --vote-account vote.json", "error: --vote-account.*solana-keygen pubkey")]
    [InlineData(1, $"{Whole} -- --identity key.json", "error: the arguments after '--'")]
    [InlineData(1, $"{Image}-jito {Voting}", "error: .*--commission-bps")]
    public async Task A_spec_that_cannot_run_is_not_printed(int workers, string words, string expected)
    {
        var draft = await InitAsync(workers, words);

        Assert.Matches(expected, draft.Error);
        Assert.Equal((3, ""), (draft.ExitCode, draft.Out));
    }

    [Fact]
    [Trait("Needs", "git")]
    public async Task Git_ignores_the_identity_beside_the_spec_and_other_keypairs_are_reported()
    {
        await File.WriteAllTextAsync(_folder.At("identity.json"), Keypairs.Generate().Json.Reveal(), Cancel);
        await File.WriteAllTextAsync(_folder.At("new.json"), Keypairs.Generate().Json.Reveal(), Cancel);
        await File.WriteAllTextAsync(_folder.At("old.json"), Keypairs.Generate().Json.Reveal(), Cancel);
        await File.WriteAllTextAsync(_folder.At("list.json"), "[1]", Cancel);
        await GitAsync("init");
        await GitAsync("add", "old.json");

        var draft = await InitAsync(1, Whole);

        Assert.Equal("list.json\nnew.json", (await GitAsync("ls-files", "--others", "--exclude-standard", "*.json")).Trim());
        Assert.Matches("old.json: warning: git tracks", draft.Error);
        Assert.Matches("new.json: warning", draft.Error);
        Assert.DoesNotMatch("(identity|list).json: warning", draft.Error);

        Task<string> GitAsync(params string[] args) => OtherProgram.RunAsync("git", ["-C", _folder.Path, .. args]);
    }

    private async Task<CliRun> InitAsync(int workers, string words)
    {
        using var clock = VirtualClock.Leaping();
        var options = new RehearsalOptions
        {
            ControlPlanes = 1,
            Workers = workers,
            Talos = new ReleaseVersion(1, 13, 9),
            Kubernetes = new ReleaseVersion(1, 33, 5),
            Time = clock,
        };
        await using var host = await RehearsalHost.StartAsync(options, Cancel);
        return await _folder.Run([
            "init",
            "--offline",
            "--nodes",
            string.Join(',', host.Nodes.Select(node => node.Address)),
            .. words.Split(' '),
        ]);
    }
}
