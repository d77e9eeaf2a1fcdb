using Slipway.Testing.Simulation.Commands;

namespace Slipway.Repository.Tests.Released;

/// <summary>Specs that a former release took, and in which a later rule finds something.</summary>
public sealed class FormerSpecsTests
{
    private const string Unit = "[Service]\nEnvironment=RUST_LOG=info\n";
    private const string Start = "ExecStart=agave-validator --rpc-threads 8";

    private static readonly string s_spec = File.ReadAllText(Path.Combine(Snapshot.Folder, "Format4", "cluster.yaml"));

    [Theory]
    [InlineData("set -ea\nexport RUST_LOG=info\nexec agave-validator --rpc-threads 8", 0)]
    [InlineData("set -ea\nRUST_LOG=info\nexec agave-validator --rpc-threads 8", 3)]
    [InlineData($"{Unit}Environment=PASSWORD=a%Qb\n{Start}", 0)]
    [InlineData($"{Unit}Environment=PASSWORD=a%hb\n{Start}", 3)]
    [InlineData($"{Unit}UnsetEnvironment=OTHER\n{Start}", 0)]
    [InlineData($"{Unit}UnsetEnvironment=RUST_LOG\n{Start}", 3)]
    [InlineData("agave-validator --rpc-threads 8 --no-voting", 3)]
    public async Task A_script_stops_at_most_validate(string script, int exitCode)
    {
        using var folder = new CommandFolder(
            WithValidatorKey($"arguments: |\n      {script.Replace("\n", "\n      ", StringComparison.Ordinal)}")
        );

        Assert.Equal(exitCode, (await folder.Run("validate")).ExitCode);
        await AssertOpensAsync(folder, warns: exitCode != 0);
    }

    [Fact]
    public async Task A_key_that_has_lost_a_character_stops_only_validate()
    {
        using var folder = new CommandFolder(WithValidatorKey("knownValidators: [7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4]"));

        Assert.Equal(3, (await folder.Run("validate")).ExitCode);
        await AssertOpensAsync(folder, warns: true);
    }

    [Fact]
    public async Task A_vote_account_that_is_no_address_closes_the_spec_because_nobody_could_watch_its_votes()
    {
        using var folder = new CommandFolder(s_spec.Replace("Vote1111", "Vote11", StringComparison.Ordinal));

        Assert.Equal(3, (await folder.Run("rollback", "--list")).ExitCode);
    }

    private static string WithValidatorKey(string key) =>
        s_spec.Replace("  cluster: testnet", $"  cluster: testnet\n  {key}", StringComparison.Ordinal);

    /// <summary>This command opens the spec as the daemon does.</summary>
    private static async Task AssertOpensAsync(CommandFolder folder, bool warns)
    {
        var run = await folder.Run("rollback", "--list");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(warns, run.Error.Contains("warning: validators", StringComparison.Ordinal));
    }
}
