using System.Text;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Files;
using Slipway.Core.Refusals;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Cli.Commands.Clusters;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Clusters;
using Slipway.Testing.Configs;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Input;

/// <summary>Secrets, patches and keypairs that the real sops has encrypted.</summary>
[Trait("Needs", "sops")]
public sealed class SopsTests : IDisposable
{
    private const string Encrypted = "secrets.sops.yaml";

    private readonly string _password = $"x{Guid.NewGuid():N}";
    private readonly SopsKey _key = new();

    private readonly CommandFolder _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    private static string Token => TestSecrets.Bundle.TrustdToken.Reveal();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _folder.Dispose();
        _key.Dispose();
    }

    [Theory]
    [InlineData("yaml", "yaml")]
    [InlineData("yaml", "json")]
    [InlineData("binary", "binary")]
    [InlineData("binary", "yaml")]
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

    [Fact]
    public async Task A_value_that_nothing_can_decrypt_stops_only_a_change_of_configs()
    {
        await EncryptWithPatchAsync("");
        await ShellAsync("sed -i '/^sops:/,$d' login.yaml");
        await using var session = Load();
        var sample = Sample.Desired() with { Faults = session.Desired.Faults };
        var converged = Sample.Converged(sample);
        var blank = converged with { Nodes = sample.Spec.Nodes.ToDictionary(node => node.Name, node => Sample.Maintenance(node)) };

        Assert.Empty(SpecErrorRefusals.FindRefusals(sample, converged));
        Assert.Contains(
            "no section 'sops'",
            Assert.Single(SpecErrorRefusals.FindRefusals(sample, blank)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("validate")]
    [InlineData("serve")]
    public async Task A_missing_key_and_a_missing_program_are_named(string command)
    {
        await EncryptAsync();
        _key.Lose();
        var withoutKey = await RunAsync(command);
        _variables.Clear();
        var withoutProgram = await RunAsync(command);

        Assert.Equal((ExitCodes.BadInput, ExitCodes.BadInput), (withoutKey.ExitCode, withoutProgram.ExitCode));
        Assert.Contains("no matching key", withoutKey.Error, StringComparison.Ordinal);
        Assert.Contains("install sops", withoutProgram.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task The_pods_of_the_daemon_get_decrypted_secrets(string encoding)
    {
        await EncryptAsync();
        var plain = Convert.ToBase64String(Encoding.UTF8.GetBytes(await ShellAsync($"sops decrypt {Encrypted}")));
        await File.WriteAllTextAsync(_folder.At(Encrypted), _folder.Read(Encrypted), Encoding.GetEncoding(encoding), Cancel);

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
        Assert.Contains($"sops encrypt --input-type binary --in-place {_folder.At(Encrypted)}", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SopsKey.FluxRule, "cluster.secret, secrets.bootstraptoken")]
    [InlineData("encrypted_regex: key|secret", "left trustdinfo.token in plain text")]
    [InlineData("encrypted_regex: token|secret|etcd|k8s", "left certs.os.key in plain text")]
    [InlineData("unencrypted_regex: ^token$", "left trustdinfo.token in plain text")]
    public async Task Keys_that_a_rule_left_plain_are_named_with_a_command_that_encrypts_them(string rule, string named)
    {
        await EncryptAsync(rule: rule);

        Assert.Equal(7, (await RunAsync("validate")).ExitCode);
        await ShellAsync($"chmod 600 {Encrypted}");

        var said = (await RunAsync("validate")).Error;
        Assert.Equal(ExitCodes.Ok, (await RunAsync("config render")).ExitCode);
        await ShellAsync(Regex.Match(said, "sops exec-file .*").Value);

        Assert.Matches($"{Encrypted}: error: .*{named}", said);
        Assert.DoesNotContain(Token, said + _folder.Read(Encrypted), StringComparison.Ordinal);
        Assert.DoesNotContain(Encrypted, (await RunAsync("validate")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("--encrypted-regex password", false)]
    [InlineData("--output-type json", false)]
    [InlineData("--input-type binary", false)]
    [InlineData("--encrypted-regex username", true)]
    public async Task A_patch_is_decrypted_once_and_a_plain_password_in_it_is_named(string options, bool isNamed)
    {
        await EncryptWithPatchAsync(options);

        var run = await RunAsync("config render --node cp1 --show-secrets");

        Assert.True(run.Out.Contains(_password, StringComparison.Ordinal), run.Error);
        Assert.Equal(2, _key.Decryptions);
        Assert.Equal(isNamed, (await RunAsync("validate")).Error.Contains("auth.password in plain text", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Other_readers_of_a_patch_decrypt_it_too()
    {
        await EncryptWithPatchAsync("--input-type binary");
        await ShellAsync("echo '{version: v1alpha1, machine: {type: worker}}' > base.yaml");

        var without = await RunAsync("serve manifest --image r.example/slipway:1");
        var plain = await ShellAsync(Regex.Match(without.Error, @"login.yaml=<\((.*?)\)").Groups[1].Value);
        var with = await RunAsync("serve manifest --image r.example/slipway:1 --with-secrets");

        Assert.Contains(_password, plain, StringComparison.Ordinal);
        Assert.DoesNotContain(_password, without.Out, StringComparison.Ordinal);
        Assert.Contains(Convert.ToBase64String(Encoding.UTF8.GetBytes(plain)), with.Out, StringComparison.Ordinal);
        Assert.Contains(_password, (await RunAsync("config patch base.yaml -p login.yaml")).Out, StringComparison.Ordinal);
        Assert.DoesNotContain("login.yaml", (await RunAsync("policy render")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sops encrypt --input-type binary plain.json")]
    [InlineData("sops encrypt --input-type binary -i plain.json; sops encrypt --input-type binary plain.json")]
    [InlineData("sops encrypt --input-type binary --output-type yaml plain.json")]
    [InlineData("sops encrypt --input-type binary -i plain.json; sops decrypt plain.json")]
    [InlineData("printf '{\"data\": %s}' $(cat plain.json) > wrapped.json; sops encrypt wrapped.json")]
    public async Task A_keypair_is_read_in_each_form_that_sops_gives_it(string command)
    {
        await EncryptAsync();
        await File.WriteAllTextAsync(_folder.At("cluster.yaml"), IdentityOptionTests.Spec + $"\nsecrets: {Encrypted}", Cancel);
        await File.WriteAllTextAsync(_folder.At("plain.json"), IdentityOptionTests.Vote.Json.Reveal(), Cancel);
        await ShellAsync($"{command} > key.json");

        var run = await RunAsync("plan --identity main=key.json");

        // Only a keypair that was read whole gives this public key.
        Assert.Contains("is the keypair of its voteAccount", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plain_copies_of_the_keys_are_named_and_only_configs_of_this_cluster_are_encrypted()
    {
        await RunAsync("config render --node cp1 --show-secrets --output-dir configs");
        await EncryptAsync();
        await using var session = Load();
        var (own, foreign) = ($"{session.Folder.Runs}/1/former/configs/cp1.yaml", $"{session.Folder.Runs}/2/former/configs/cp1.yaml");
        PrivateFiles.Write(own, _folder.Read("configs/cp1.yaml"));
        PrivateFiles.Write(foreign, "machine: {ca: {key: other}}");

        SealedConfig.SealEarlier(session.Desired, session.Folder);

        var named = Regex
            .Matches((await RunAsync("validate")).Error, "(.*): warning: this file has keys")
            .Select(match => match.Groups[1].Value);
        Assert.Equal([_folder.At("configs/cp1.yaml"), foreign], named);
        Assert.Equal(_folder.Read("configs/cp1.yaml"), SealedConfig.Open(session.Desired, "cp1", new(_folder.Read(own))).Reveal());
    }

    [Theory]
    [InlineData("utf-8", "yaml", "1i # the keys of the lab")]
    [InlineData("utf-16", "yaml", "")]
    [InlineData("utf-16", "json", "")]
    public async Task A_file_encrypted_as_one_value_may_have_a_comment_or_a_byte_order_mark(string encoding, string format, string edit)
    {
        await File.WriteAllTextAsync(_folder.At("secrets.yaml"), _folder.Read("secrets.yaml"), Encoding.GetEncoding(encoding), Cancel);
        await EncryptAsync("binary", format);
        await ShellAsync($"sed -i '{edit}' {Encrypted}");

        var run = await RunAsync("config render --node cp1 --show-secrets");

        Assert.True(run.Out.Contains(Token, StringComparison.Ordinal), run.Error);
    }

    [Theory]
    [InlineData("echo '# password: former' >> login.yaml", "warning: SOPS has left a secret in a comment")]
    [InlineData(": | sops encrypt --input-type binary --filename-override a.yaml /dev/stdin > login.yaml", "error: .*is empty")]
    [InlineData("sed -i '/^sops:/,$d' login.yaml", "error: .*has no section 'sops'")]
    [InlineData("git add .; sops decrypt -i login.yaml", "warning: .*'git add' would stage it; hint: run: sops encrypt")]
    [InlineData("sops decrypt -i login.yaml; git add .; sops encrypt -i login.yaml", "warning: git tracks .*hint: run 'git add")]
    [Trait("Needs", "git")]
    public async Task A_patch_that_is_not_as_encrypted_as_it_seems_is_named(string mishap, string expected)
    {
        await EncryptWithPatchAsync("--encrypted-regex password");

        await ShellAsync($"git init -q; {mishap}");

        Assert.Matches($"login.yaml: {expected}", (await RunAsync("validate")).Error);
    }

    private async Task EncryptWithPatchAsync(string options)
    {
        await EncryptAsync();
        await ShellAsync(
            $"echo 'machine: {{registries: {{config: {{r.example: {{auth: {{username: a, password: {_password}}}}}}}}}}}' > login.yaml"
        );
        await ShellAsync($"sops encrypt {options} -i login.yaml");
        await ShellAsync("echo 'patches: {controlPlane: [login.yaml], worker: [login.yaml]}' >> cluster.yaml");
    }

    private ClusterSession Load() =>
        ClusterSession.Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = _folder.Read("cluster.yaml"),
                Folder = _folder.Path,
                StateFolder = _folder.At(".slipway"),
                Sops = new(_variables.GetValueOrDefault),
            }
        );

    private Task<string> ShellAsync(string line) => _key.ShellAsync(_folder.Path, line);

    private Task WriteSpecAsync() =>
        File.WriteAllTextAsync(
            _folder.At("cluster.yaml"),
            $"{CommandFolder.Spec.Replace("10.0.0.", "127.0.0.", StringComparison.Ordinal)}\nsecrets: {Encrypted}\n",
            Cancel
        );

    private async Task EncryptAsync(string input = "yaml", string output = "yaml", string rule = "")
    {
        _key.WriteRule(_folder.Path, rule);
        // Some runners clone with umask 000.
        await ShellAsync(
            $"umask 000; sops encrypt --input-type {input} --output-type {output} secrets.yaml > {Encrypted}; rm secrets.yaml"
        );
        await WriteSpecAsync();
        _variables["SLIPWAY_SOPS"] = _key.Program;
    }

    private Task<CliRun> RunAsync(string line) => CliRun.StartAsync(_folder.Time, _variables, _folder.Path, "", line.Split(' '));
}
