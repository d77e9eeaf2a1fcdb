using Slipway.Core.Failures;
using Slipway.Core.Secrets;
using Slipway.Core.Support;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Comparing;

namespace Slipway.MachineConfig.Tests.Comparing;

/// <summary>Masking rules overlap. Each input here is recognized by only one of them.</summary>
public sealed class MaskingRuleTests
{
    private const string ShortKey = "-----BEGIN PRIVATE KEY-----\nhunter\n-----END PRIVATE KEY-----";

    [Theory]
    [InlineData(ShortKey, "***")]
    [InlineData("joined with 4nkd29.k2md82nd92md9sk2", "joined with ***")]
    public void A_log_is_masked(string text, string masked) => Assert.Equal(masked, SecretPatterns.Mask(text));

    [Theory]
    [InlineData(ShortKey, "***")]
    [InlineData("Authorization: Bearer hunter", "Authorization: Bearer ***")]
    public void The_output_of_helm_is_masked(string text, string masked) => Assert.Equal(masked, HelmSecrets.None.Redact(text));

    [Fact]
    public void An_error_of_helm_masks_the_chart_URL_and_the_output()
    {
        var error = HelmErrors.From(new HelmResult(1, "", "token=hunter"), "reading https://me:hunter@charts.example");

        Assert.EndsWith("reading https://***@charts.example:\ntoken=***", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("got Wq7hunter", null)]
    [InlineData("refused", "Wq7hunter")]
    public void An_error_is_masked_if_only_one_of_its_parts_quotes_a_secret(string message, string? found)
    {
        var secrets = QuotedSecrets.InValues(new Sensitive("password: Wq7hunter"));

        var masked = secrets.Mask(new SlipwayException(FailureReason.Helm, message) { Found = found });

        Assert.DoesNotContain("hunter", masked.Message + masked.Found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("machine: {}")]
    [InlineData("machine: {registries: {mirrors: {}}}")]
    [InlineData("machine: {registries: {mirrors: {'https://me:hunter@a.example': {skipFallback: false}}}}")]
    public void A_password_in_the_key_of_a_map_is_masked(string before)
    {
        const string After = "machine: {registries: {mirrors: {'https://me:hunter@a.example': {skipFallback: true}}}}";

        var changes = ConfigDiff.Between(before, After).Select(change => $"{change.Path} {change.Before} {change.After}");
        var paths = ConfigDiff.Compare(before, After).SelectMany(changed => changed.ListSettings()).Select(setting => setting.Path);

        Assert.All([string.Join('\n', changes), string.Join('\n', paths), ConfigRedactor.Redact(After)], shown =>
        {
            Assert.Contains("***@a.example", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("hunter", shown, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_password_in_the_key_of_a_list_item_is_masked()
    {
        const string Before = "machine: {logging: {destinations: [{endpoint: 'udp://me:hunter@a.example'}]}}";
        const string After = "machine: {logging: {destinations: [{endpoint: 'udp://me:hunter@a.example', format: json_lines}]}}";

        Assert.Equal("machine.logging.destinations[udp://***@a.example].format", Assert.Single(ConfigDiff.Between(Before, After)).Path);
    }

    [Theory]
    [InlineData("root=nfs://me:hunter@a.example", "root=nfs://***@a.example")]
    [InlineData("own.password=1234", "own.password=***")]
    [InlineData("Hunter+22/x", "***")]
    public void A_kernel_argument_is_masked(string argument, string masked) => Assert.Equal(masked, KernelArgumentText.Mask(argument));

    [Theory]
    [InlineData("validators: [{variables: {RUST_LOG: 'https://a.example/hunter'}}]")]
    [InlineData("validators: [{patch: {metadata: {labels: {a: 'https://a.example/hunter'}}}}]")]
    [InlineData("validators: [{arguments: 'export A=hunter; agave-validator --private-rpc'}]")]
    [InlineData("validators: [{arguments: [--login, hunter]}]")]
    public void A_secret_of_a_validator_is_listed_for_masking_in_logs(string spec) =>
        Assert.Contains(new SpecSecrets(spec).Hidden, secret => secret.Reveal().EndsWith("hunter", StringComparison.Ordinal));
}
