using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using CliWrap.Buffered;
using Slipway.Cli;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Tests.MachineConfig.Rendering;
using Slipway.Tests.Pki;

namespace Slipway.Tests.Cli.Commands;

/// <summary>Secrets that the real sops has encrypted, for an SSH key that each test makes.</summary>
[Trait("Needs", "sops")]
public sealed class SopsTests : IDisposable
{
    private const string Encrypted = "secrets.sops.yaml";

    private static readonly string s_sops = Environment.GetEnvironmentVariable("SLIPWAY_SOPS") ?? "sops";

    private readonly CommandFolder _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    private static string Token => TestSecrets.Bundle.TrustdToken.Reveal();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("yaml", "yaml")]
    [InlineData("yaml", "json")]
    [InlineData("binary", "binary")]
    public async Task Encrypted_secrets_are_used_and_reach_no_file(string input, string output)
    {
        await EncryptAsync(input, output);

        var run = await RunAsync("config render --node cp1 --show-secrets");

        Assert.True(run.Out.Contains(Token, StringComparison.Ordinal), run.Error);
        Assert.DoesNotContain("chmod", run.Error, StringComparison.Ordinal);
        Assert.Contains(TestSecrets.Bundle.ClusterId, (await RunAsync($"secrets show {Encrypted}")).Out, StringComparison.Ordinal);
        Assert.All(Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories), file =>
            Assert.DoesNotContain(Token, File.ReadAllText(file), StringComparison.Ordinal)
        );
    }

    [Fact]
    [Trait("Needs", "helm")]
    public async Task A_change_can_be_undone_though_no_file_has_the_secrets()
    {
        await EncryptAsync();
        File.Delete(_folder.At("cluster.yaml"));
        var options = new RehearsalOptions
        {
            Time = VirtualClock.Leaping(),
            ControlPlanes = 1,
            Workers = 1,
            Talos = new(1, 13, 9),
            Kubernetes = new(1, 34, 1),
        };
        await using var session = await RehearsalSession.StartAsync(options, _folder.Path, null, null, Cancel);
        session.Host.ServeClientsOn(TimeProvider.System);
        File.Move(_folder.At(Encrypted), _folder.At("secrets.yaml"), overwrite: true);
        var changed = _folder.Read("cluster.yaml") + "\npatches: {controlPlane: [{machine: {nodeLabels: {changed: here}}}]}\n";
        await File.WriteAllTextAsync(_folder.At("changed.yaml"), changed, Cancel);

        string[] lines = ["up --yes", "up --yes -f changed.yaml", "rollback --yes", "plan --detailed-exitcode"];
        foreach (var line in lines)
        {
            var run = await CliRun.StartAsync(TimeProvider.System, _variables, _folder.Path, "", line.Split(' '));
            Assert.True(run.ExitCode == ExitCodes.Ok, line + run.Out + run.Error);
        }

        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories);
        Assert.Contains(files, file => file.EndsWith("former/configs/cp1.yaml", StringComparison.Ordinal));
        Assert.DoesNotContain(files, file => File.ReadAllText(file).Contains(Token, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("validate")]
    [InlineData("serve")]
    public async Task A_missing_key_and_a_missing_program_are_named(string command)
    {
        await EncryptAsync();
        File.Delete(_folder.At("key"));
        var withoutKey = await RunAsync(command);
        _variables.Clear();
        var withoutProgram = await RunAsync(command);

        Assert.Equal((ExitCodes.BadInput, ExitCodes.BadInput), (withoutKey.ExitCode, withoutProgram.ExitCode));
        Assert.Contains("no key that fits", withoutKey.Error, StringComparison.Ordinal);
        Assert.Contains("install sops", withoutProgram.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_pods_of_the_daemon_get_decrypted_secrets()
    {
        var plain = Convert.ToBase64String(Encoding.UTF8.GetBytes(_folder.Read("secrets.yaml")));
        await EncryptAsync();

        var with = await RunAsync("serve manifest --image r.example/slipway:1 --with-secrets");
        var without = await RunAsync("serve manifest --image r.example/slipway:1");

        Assert.Contains(plain, with.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(plain, without.Out, StringComparison.Ordinal);
        Assert.Contains($"--from-file={Encrypted}=<(sops decrypt {_folder.At(Encrypted)})", without.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_secrets_with_the_name_of_encrypted_ones_get_a_warning()
    {
        // Secrets from a config need no new RSA key, which takes seconds.
        var config = NodeRenderer.Render(Rendered.Request("1.13.9", NodeRole.ControlPlane)).Config!.Reveal();
        await File.WriteAllTextAsync(_folder.At("cp1.yaml"), config, Cancel);

        var run = await RunAsync($"secrets generate --from-controlplane-config cp1.yaml --output-file {Encrypted}");

        Assert.Equal(ExitCodes.Ok, run.ExitCode);
        Assert.Contains($"sops encrypt --in-place {_folder.At(Encrypted)}", run.Error, StringComparison.Ordinal);
    }

    private static byte[] SshField(byte[] value)
    {
        byte[] field = [0, 0, 0, 0, .. value];
        BinaryPrimitives.WriteInt32BigEndian(field, value.Length);
        return field;
    }

    private Task WriteSpecAsync() =>
        File.WriteAllTextAsync(
            _folder.At("cluster.yaml"),
            $"{CommandFolder.Spec.Replace("10.0.0.", "127.0.0.", StringComparison.Ordinal)}\nsecrets: {Encrypted}\n",
            Cancel
        );

    private async Task EncryptAsync(string input = "yaml", string output = "yaml")
    {
        using var rsa = RSA.Create(2048);
        var key = rsa.ExportParameters(includePrivateParameters: false);
        var recipient = Convert.ToBase64String([
            .. SshField([.. "ssh-rsa"u8]),
            .. SshField(key.Exponent!),
            .. SshField([0, .. key.Modulus!]),
        ]);
        await File.WriteAllTextAsync(_folder.At("key"), rsa.ExportRSAPrivateKeyPem(), Cancel);
        await CliWrap
            .Cli.Wrap(s_sops)
            .WithWorkingDirectory(_folder.Path)
            .WithArguments(
                $"encrypt --age \"ssh-rsa {recipient}\" --input-type {input} --output-type {output} --output {Encrypted} secrets.yaml"
            )
            .ExecuteBufferedAsync(Cancel);
        File.SetUnixFileMode(_folder.At(Encrypted), UnixFileMode.UserRead | UnixFileMode.OtherRead);
        File.Delete(_folder.At("secrets.yaml"));
        await WriteSpecAsync();
        // Tests share the variables of their process, so a script gives sops the key.
        _variables["SLIPWAY_SOPS"] = Executables.Write(
            _folder.At("sops"),
            $"#!/bin/sh\nHOME='{_folder.Path}' SOPS_AGE_SSH_PRIVATE_KEY_FILE='{_folder.At("key")}' exec '{s_sops}' \"$@\"\n"
        );
    }

    private Task<CliRun> RunAsync(string line) => CliRun.StartAsync(_folder.Time, _variables, _folder.Path, "", line.Split(' '));
}
