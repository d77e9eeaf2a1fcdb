using Slipway.Core.Failures;
using Slipway.Core.Support;
using Slipway.Kubernetes.Helm;

namespace Slipway.Integration.Tests.Kubernetes.Helm;

public sealed class HelmSecretsTests
{
    private const int Longest = 1_000_000;

    [Theory]
    [InlineData("pull https://user:hunter2@charts.example/a", "pull https://***@charts.example/a")]
    [InlineData("oci://user:hunter2@charts.example", "oci://***@charts.example")]
    [InlineData("dial tcp https://charts.example:443/a@b", "dial tcp https://charts.example:443/a@b")]
    public void A_password_in_an_address_is_masked(string text, string expected) => Assert.Equal(expected, HelmSecrets.None.Redact(text));

    /// <summary>A chart repository or a pod chooses these texts, and a run waits with the cluster's lease until they are read.</summary>
    [Theory]
    [InlineData("a.", "://x ")]
    [InlineData("://a:", "")]
    [InlineData("Bearer ", "")]
    [InlineData("-----BEGIN ", "")]
    [InlineData("-----BEGIN PRIVATE KEY-----", "")]
    [InlineData("chart \"\" ", "")]
    [InlineData("looks like \"", "")]
    [InlineData("eyJ-", "")]
    [InlineData("eyJaaaaaaaa.", "")]
    [InlineData("password=\"", "")]
    [InlineData("[1,", "")]
    public void A_long_answer_is_read_in_a_moment(string piece, string end)
    {
        var text = string.Concat(Enumerable.Repeat(piece, Longest / piece.Length)) + end;

        var error = CpuTime.AssertShort(() =>
        {
            SecretPatterns.Mask(text);
            return HelmErrors.From(new HelmResult(1, "", HelmSecrets.None.Redact(text)), "reading");
        });

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.True(error.Message.Length < Longest / 10, "nobody reads so long a line");
    }
}
