using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests;

public sealed class MissingSecretsTests
{
    [Fact]
    public async Task Before_the_first_run_the_warning_says_that_up_creates_the_secrets_file()
    {
        await using var lab = await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken);
        File.Delete(Path.Combine(lab.Folder, "secrets.yaml"));

        var run = await lab.SlipwayAsync("policy", "enforce", "--yes");

        Assert.Contains("secrets.yaml does not exist", run.Error, StringComparison.Ordinal);
        Assert.Contains("For a new cluster", run.Error, StringComparison.Ordinal);
    }
}
