using System.Text;
using Microsoft.Extensions.Time.Testing;
using Slipway.Cli;
using Slipway.Core.Secrets;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Cli;

/// <summary>Nobody foresees every error, so a log is kept of the others: for its owner alone, and without secrets.</summary>
public sealed class CrashLogTests
{
    [Fact]
    public async Task An_unexpected_error_leaves_a_private_log_without_the_secrets_that_it_quotes()
    {
        var folder = Directory.CreateTempSubdirectory("slipway-crash-test-");
        try
        {
            var secret = TestSecrets.Bundle.ClusterSecret.Reveal();
            await File.WriteAllTextAsync(
                Path.Combine(folder.FullName, "secrets.yaml"),
                SecretsYaml.Write(TestSecrets.Bundle),
                TestContext.Current.CancellationToken
            );
            File.SetUnixFileMode(Path.Combine(folder.FullName, "secrets.yaml"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            using var output = new QuotingWriter(secret);
            using var error = new StringWriter();
            var environment = new CliEnvironment
            {
                In = TextReader.Null,
                Out = output,
                Error = error,
                Variable = _ => null,
                WorkingFolder = folder.FullName,
                Time = new FakeTimeProvider(),
            };

            var code = await new CliApplication(environment).RunAsync(["secrets", "show"], TestContext.Current.CancellationToken);

            Assert.Equal(1, code);
            Assert.Contains("unexpected: cannot write", error.ToString(), StringComparison.Ordinal);
            var log = Assert.Single(Directory.GetFiles(folder.FullName, "crash-*.log", SearchOption.AllDirectories));
            var text = await File.ReadAllTextAsync(log, TestContext.Current.CancellationToken);
            Assert.Contains(nameof(QuotingWriter), text, StringComparison.Ordinal);
            Assert.DoesNotContain(secret, text + error, StringComparison.Ordinal);
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(log));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Fails in a way that no command expects, and quotes a secret.</summary>
    private sealed class QuotingWriter(string secret) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => throw new InvalidOperationException($"cannot write {secret}");
    }
}
