using Slipway.Cli;
using Slipway.Core.Secrets;
using Slipway.Integration.Tests.Extension;
using Slipway.MachineConfig.Yaml;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Common.Files;

/// <summary>What the real git takes of a cluster's folder, and what Slipway says about that.</summary>
[Trait("Needs", "git")]
public sealed class ClusterFolderTests : IDisposable
{
    private const string Login = "machine: {registries: {config: {r.example: {auth: {username: a, password: made-up}}}}}";

    private readonly CommandFolder _folder = new(CommandFolder.Spec + "\npatches: {all: [patches/a.yaml]}\n");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Up_ignores_the_secrets_file_and_only_warns_about_other_files_with_keys()
    {
        string[] keys =
        [
            "secrets.yaml",
            "patches/a.yaml",
            "talosconfig",
            "_out/uki-signing-key.pem",
            ".private/far/below/age",
            "unlisted.yaml",
        ];
        Write(keys[1], Login);
        Write(keys[2], $"key: {SecretsYaml.Encode(TestSecrets.Bundle.Os.Key!.Reveal())}");
        Write(keys[3], TestSecrets.Bundle.KubernetesServiceAccountKey.Reveal());
        Write(keys[4], $"AGE-SECRET-KEY-1{new string('Q', 58)}");
        Write(keys[5], Login);
        Write("ca.crt", TestSecrets.Bundle.Os.Certificate);
        Write(".gitignore", "");
        await GitAsync("init");

        var before = await ValidateAsync();
        // It ends before it contacts a node.
        var up = await _folder.Run("up", "--node", "nobody");
        await GitAsync("add .");

        Assert.All(keys, key => Assert.Matches($"{key}: warning: .*'git add' would stage it", before));
        Assert.All(keys[1..], key => Assert.Matches($"{key}: warning: .*'git add' would stage it", up.Error));
        Assert.Equal("secrets.yaml\n", await GitAsync("ls-files --others"));
        Assert.Equal(".gitignore\n", await GitAsync("ls-files *.gitignore"));
    }

    [Theory]
    [InlineData("password", "")]
    [InlineData("username", "variables.yaml\n")]
    public async Task Up_keeps_a_file_of_variables_out_of_git_if_it_has_a_password(string field, string staged)
    {
        Write("cluster.yaml", $"{CommandFolder.Spec}\npatches: {{all: [a.yaml]}}\nvariableFiles: [variables.yaml]\n");
        Write("a.yaml", "machine: {registries: {config: {r.example: {auth: {FIELD: '${word}'}}}}}".Replace("FIELD", field));
        Write("variables.yaml", "word: made-up");
        await GitAsync("init");

        await _folder.Run("up", "--node", "nobody");
        await GitAsync("add .");

        Assert.Equal(staged, await GitAsync("ls-files variables.yaml"));
    }

    [Theory]
    [InlineData("controlPlane", "controlplane.yaml")]
    [InlineData("worker", "base/worker.yaml")]
    public async Task Up_keeps_the_keys_in_a_base_config_out_of_git(string role, string file)
    {
        Write("cluster.yaml", $"{CommandFolder.Spec}\nconfigs: {{{role}: {file}}}\n");
        Write(file, $"version: v1alpha1\nmachine:\n  ca:\n    key: {SecretsYaml.Encode(TestSecrets.Bundle.Os.Key!.Reveal())}\n");
        await GitAsync("init");

        await _folder.Run("up", "--node", "nobody");
        await GitAsync("add .");

        Assert.DoesNotContain(file, await GitAsync("ls-files"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_patch_with_a_password_is_reported_outside_a_repository_and_when_git_ignores_it()
    {
        Write("patches/a.yaml", Login);

        var up = await _folder.Run("up", "--node", "nobody");

        Assert.Matches("warning: .*patches/a.yaml seems to have a secret", up.Error);
        Assert.False(File.Exists(_folder.At("patches/.gitignore")));

        Write("patches/.gitignore", "a.yaml");
        await GitAsync("init");
        Assert.Matches("patches/a.yaml: warning: .*a clone will lack it.*sops encrypt", await ValidateAsync());
    }

    [Theory]
    [InlineData("secrets.yaml", false)]
    [InlineData("secrets.yaml\npatches", true)]
    [InlineData("*", false)]
    public async Task A_patch_that_a_clone_of_the_spec_would_lack_is_named(string ignored, bool isNamed)
    {
        Write("patches/a.yaml", "machine: {sysctls: {a.b: '1'}}");
        Write(".gitignore", ignored);
        await GitAsync("init");

        Assert.Equal(isNamed, (await ValidateAsync()).Contains("git add", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_test_data_of_the_surrounding_repository_are_not_named()
    {
        Write("cluster.yaml", CommandFolder.Spec);
        Write("tests/some/data/login.yaml", Login);
        await GitAsync("init");
        await GitAsync("add tests");

        Assert.DoesNotContain("login.yaml", await ValidateAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_in_the_spec_itself_is_named_in_a_repository()
    {
        Write("cluster.yaml", $"{CommandFolder.Spec}\npatches:\n  all:\n  - {Login}\n");
        Assert.DoesNotContain("password", await ValidateAsync(), StringComparison.Ordinal);

        await GitAsync("init");

        Assert.Contains("auth.password would be committed", await ValidateAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_private_key_among_the_values_of_Cilium_is_named()
    {
        var key = SecretsYaml.Encode(TestSecrets.Bundle.Etcd.Key!.Reveal());
        Write("cluster.yaml", $"{CommandFolder.Spec}\ncilium:\n values:\n  tls:\n   ca:\n    key: {key}\n");
        await GitAsync("init");

        Assert.Contains("a private key would be committed", await ValidateAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("contents: |\n  kind: Secret\n  metadata: {}\n  data: {a: Yg==}", "contents")]
    [InlineData("""contents: '{"kind": "Secret", "metadata": {}, "data": {"a": "Yg=="}}'""", "contents")]
    [InlineData("contents: '{kind: Secret, metadata: {annotations: {inject-ca-from-secret: a}}}'", "")]
    [InlineData("contents: '{kind: SealedSecret, metadata: {}, spec: {encryptedData: {password: a}}}'", "")]
    [InlineData("env: {DB_PASS: x}", "env.DB_PASS")]
    [InlineData("contents: |\n  kind: Secret\n  metadata: {}\n  data:\n    password: ENC[AES256_GCM,data:x]", "")]
    [InlineData("contents: |\n  secret:\n    secretName: a\n  automountServiceAccountToken: true", "")]
    [InlineData("{a: 'password: x', b: 'password = x'}", "ab")]
    [InlineData("a: {privateKey: x}", "a.privateKey")]
    [InlineData("keys: [{static: {passphrase: 1234}}]", "keys.static.passphrase")]
    [InlineData("environment: [A=b, TS_AUTHKEY=x]", "environment")]
    [InlineData("a: b\n---\nproxy: http://me:x@proxy.example", "proxy")]
    [InlineData("{publicKey: x, secretName: x, existingSecret: x, key: x, token: '', automountServiceAccountToken: false}", "")]
    [InlineData("{anonymous-auth: 'false', enable-bootstrap-token-auth: 'true', token: {$patch: delete}}", "")]
    [InlineData("script: 'TOKEN=$1 curl https://r.example:443/a@b'", "")]
    public void Secrets_are_told_from_settings_that_only_sound_so(string patch, string found) =>
        Assert.Equal(found, string.Concat(PlainSecrets.Find(patch)));

    [Fact]
    public void A_patch_that_only_quotes_an_encrypted_manifest_is_plain() =>
        Assert.False(SopsFile.IsEncrypted("contents: |\n  data: ENC[AES256_GCM,data:x]\n  sops:\n    version: 3.9.0\n"));

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder.At(name))!);
        File.WriteAllText(_folder.At(name), text);
    }

    private Task<string> GitAsync(string line) => OtherProgram.RunAsync("git", ["-C", _folder.Path, .. line.Split(' ')]);

    private async Task<string> ValidateAsync()
    {
        var run = await _folder.Run("validate");
        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        return run.Error;
    }
}
