using Slipway.Core.Failures;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Spec.Secrets;

/// <summary>A node or a helm that quotes what it was sent gives no secret away.</summary>
public sealed class QuotedSecretsTests
{
    private const string Config = """
        machine:
          type: worker
          env: {ACME: only-letters}
          files: [{path: /var/etc/a, content: "license: Wq7hunter\nmode: interactive\n"}]
          logging: {destinations: [{endpoint: "udp://ship:Zt8hunter@192.0.2.9:5044", format: json_lines}]}
        """;

    [Theory]
    [InlineData("cannot parse \"only-letters\" in machine.env", "cannot parse \"***\" in machine.env")]
    [InlineData("a file begins with license: Wq7hunter", "a file begins with ***")]
    [InlineData("unexpected Wq7hunter in an interactive file", "unexpected *** in an interactive file")]
    [InlineData("parse \"//ship:Zt8hunter@192.0.2.9:5044\": missing scheme", "parse \"//ship:***@192.0.2.9:5044\": missing scheme")]
    [InlineData("machine type \"worker\" is not supported", "machine type \"worker\" is not supported")]
    public void An_answer_is_shown_without_the_secrets_that_it_quotes(string answer, string expected) =>
        Assert.Equal(expected, QuotedSecrets.InConfig(new Sensitive(Config)).Mask(answer));

    [Fact]
    public void Every_planted_secret_is_found_in_a_config_that_comes_back_whole()
    {
        var places = SecretPlace.All(_ => "LEAK-Wq7hunter").ToList();

        Assert.Empty(
            places
                .Where(place =>
                    QuotedSecrets.InConfig(new Sensitive(place.Config)).Mask(place.Config).Contains("LEAK", StringComparison.Ordinal)
                )
                .Select(place => place.Path)
        );
    }

    [Fact]
    public void A_failure_that_quotes_one_loses_the_exception_behind_it()
    {
        var secrets = QuotedSecrets.InValues(new Sensitive("extraEnv: [{name: A, value: Wq7hunter}]"));
        var harmless = new SlipwayException(FailureReason.Helm, "no such chart", new IOException());
        var quoting = new SlipwayException(FailureReason.Helm, "got Wq7hunter", new IOException("Wq7hunter"))
        {
            Node = "w1",
            Found = "Wq7hunter",
        };

        Assert.Same(harmless, secrets.Mask(harmless));
        var masked = secrets.Mask(quoting);
        Assert.Equal(("got ***", "w1", "***", null), (masked.Message, masked.Node, masked.Found, masked.InnerException));
    }
}
