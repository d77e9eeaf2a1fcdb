using System.Text.Json.Nodes;
using Slipway.Core.Validators;
using Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Workload;

public sealed class ValidatorSecretsTests
{
    [Theory]
    [InlineData("args", """["--unknown-option=hunter2"]""", "hunter2")]
    [InlineData("args", """["--entrypoint=x://hunter2"]""", "x://hunter2")]
    [InlineData("env", """[{"name": "A", "value": "hunter2"}]""", "hunter2")]
    [InlineData("env", """[{"name": "RUST_LOG", "value": "x://hunter2"}]""", "x://hunter2")]
    [InlineData("args", "[]", "        \"hunter2\",")]
    [InlineData("args", "[]", "https://user:hunter2@a.example")]
    [InlineData("workingDir", "\"x://hunter2\"", "")]
    public void Neither_a_log_nor_a_plan_shows_a_possible_secret(string field, string value, string log)
    {
        var before = DeployedPair.CreateSet("w1").Template;
        var after = DeployedPair.CreateSet("w1").Template;
        PodJson.FindContainer(after.Spec)![field] = JsonNode.Parse(value);

        var changes = ValidatorSettings.Compare(before.Json, after.Json).Concat(PodDifferences.Find(before.Json, after.Json));

        Assert.DoesNotContain("hunter2", string.Concat(changes.Select(change => change.After)), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", ValidatorSecrets.MaskLog(log, after), StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_value_stays_whole_so_that_the_output_can_mask_it()
    {
        var before = DeployedPair.CreateSet("w1").Template;
        var after = DeployedPair.CreateSet("w1").Template;
        var value = string.Concat(Enumerable.Repeat("info,", 100));
        PodJson.FindContainer(after.Spec)!["env"] = JsonNode.Parse($$"""[{"name": "RUST_LOG", "value": "{{value}}"}]""");

        Assert.Contains(ValidatorSettings.Compare(before.Json, after.Json), change => change.After == value);
    }
}
