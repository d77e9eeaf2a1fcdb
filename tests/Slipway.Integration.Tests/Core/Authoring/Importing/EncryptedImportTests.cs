using Slipway.Cli;
using Slipway.Core.Secrets;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Authoring.Importing;

/// <summary>Imports of files that the real sops has encrypted.</summary>
[Trait("Needs", "sops")]
[Trait("Needs", "git")]
public sealed class EncryptedImportTests : IDisposable
{
    private const string Talconfig = """
        clusterName: lab
        talosVersion: v1.13.9
        kubernetesVersion: v1.33.5
        endpoint: https://192.0.2.11:6443
        nodes: [{hostname: cp1, ipAddress: 192.0.2.11, controlPlane: true, installDisk: /dev/sda, nameservers: [192.0.2.1]}]

        """;

    private const string Inline = "patches: ['machine: {env: {A: \"${WORD}\"}}']";

    private readonly string _word = $"x{Guid.NewGuid():N}";
    private readonly ScratchFolder _folder = new();
    private readonly SopsKey _key = new();
    private readonly Dictionary<string, string> _variables = [];

    public void Dispose()
    {
        _folder.Dispose();
        _key.Dispose();
    }

    [Theory]
    [InlineData(Inline, "")]
    [InlineData(Inline, "exec-env")]
    [InlineData(Inline, "no rule")]
    [InlineData("patches: ['@with-variable.yaml']", "")]
    [InlineData("patches: ['@own.sops.yaml']", "")]
    [InlineData("patches: ['@both.sops.yaml']", "")]
    [InlineData("inlineManifests: [{name: a, contents: '@own.sops.yaml'}]", "")]
    [InlineData("controlPlane: {machineFiles: [{path: /var/a, op: create, permissions: 0o600, content: '${WORD}'}]}", "")]
    public async Task An_encrypted_value_reaches_the_configs_of_a_clone_and_no_file(string use, string circumstance)
    {
        await PrepareAsync(Talconfig + use);
        if (circumstance == "exec-env")
        {
            _variables["WORD"] = _word;
        }
        else if (circumstance == "no rule")
        {
            File.Delete(_folder[".sops.yaml"]);
        }

        Assert.DoesNotContain(_word, await RunAsync(ExitCodes.Ok, "import talconfig.yaml"), StringComparison.Ordinal);

        Assert.Empty(FindWord());
        var encrypted = await _key.ShellAsync(_folder.Path, "grep -rlF 'ENC[' .");
        Assert.All(encrypted.TrimEnd().Split('\n'), file => Assert.EndsWith(".sops.yaml", file, StringComparison.Ordinal));
        await _key.ShellAsync(_folder.Path, "git init -q; git add .; git checkout-index --all --prefix clone/");
        Assert.Contains(
            _word,
            await RunAsync(ExitCodes.Ok, "config render -f clone/cluster.yaml --show-secrets"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("${WORD}")]
    [InlineData("${WORD:-other}")]
    public async Task The_spec_shows_an_encrypted_value_only_under_exec_env(string variable)
    {
        await PrepareAsync($"{Talconfig}domain: {variable}.example");
        _variables["WORD"] = "by-chance";

        Assert.Contains("sops exec-env talenv.sops.yaml", await RunAsync(ExitCodes.Ok, "import talconfig.yaml"), StringComparison.Ordinal);
        Assert.Empty(FindWord());
        await RunAsync(ExitCodes.BadInput, "validate");

        await _key.ShellAsync(_folder.Path, "rm -r cluster.yaml patches");
        _variables["WORD"] = _word;
        Assert.Contains("shows the value of WORD", await RunAsync(ExitCodes.Ok, "import talconfig.yaml"), StringComparison.Ordinal);
        await RunAsync(ExitCodes.Ok, "validate");
    }

    [Fact]
    public async Task Keys_that_a_rule_left_plain_are_named()
    {
        await PrepareAsync(Talconfig);
        await _key.ShellAsync(_folder.Path, "sops decrypt -i talsecret.sops.yaml; sops encrypt -i talsecret.sops.yaml");

        Assert.Matches("talsecret.sops.yaml: .*certs.os.key", await RunAsync(ExitCodes.Ok, "import talconfig.yaml"));
    }

    [Fact]
    public async Task A_note_quotes_no_encrypted_value()
    {
        await PrepareAsync(Talconfig + "cniConfig: {name: '${WORD}'}");

        Assert.Contains("cniConfig is $WORD", await RunAsync(ExitCodes.Failure, "import talconfig.yaml"), StringComparison.Ordinal);
        Assert.Empty(FindWord());
    }

    [Fact]
    public async Task Without_the_key_a_variable_stays_a_placeholder()
    {
        await PrepareAsync(Talconfig + Inline.Replace("WORD", "WORD:-default", StringComparison.Ordinal));
        _key.Lose();

        Assert.Contains("SOPS_AGE_KEY_FILE", await RunAsync(ExitCodes.Ok, "import talconfig.yaml"), StringComparison.Ordinal);
        Assert.Contains("${WORD:-default}", await _key.ShellAsync(_folder.Path, "cat patches/all.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_encrypted_patch_of_topf_stays_where_it_is()
    {
        await PrepareAsync("");
        Write(
            "topf.yaml",
            "clusterName: lab\nclusterEndpoint: https://192.0.2.11:6443\nkubernetesVersion: 1.33.5\nsecretsPath: talsecret.sops.yaml\n"
                + "nodes: [{host: cp1, ip: 192.0.2.11, role: control-plane}]"
        );
        await _key.ShellAsync(_folder.Path, "mkdir all; mv own.sops.yaml all; echo 'machine: {install: {disk: /dev/sda}}' > all/disk.yaml");

        await RunAsync(ExitCodes.Ok, "import topf.yaml");

        Assert.Empty(FindWord());
        Assert.Contains(_word, await RunAsync(ExitCodes.Ok, "config render --show-secrets"), StringComparison.Ordinal);
    }

    private async Task PrepareAsync(string talconfig)
    {
        Write("talconfig.yaml", talconfig);
        Write("talsecret.sops.yaml", SecretsYaml.Write(TestSecrets.Bundle));
        Write("talenv.yaml", "SITE: ams");
        Write("talenv.sops.yaml", $"WORD: {_word}");
        Write("with-variable.yaml", "machine: {env: {A: '${WORD}'}}");
        Write("own.sops.yaml", $"machine:\n env:\n  A: {_word}");
        Write("both.sops.yaml", $"machine:\n env:\n  A: {_word}\n  B: $SITE");
        _key.WriteRule(_folder.Path, SopsKey.FluxRule);
        _variables["SLIPWAY_SOPS"] = _key.Program;
        await _key.ShellAsync(_folder.Path, "for file in *.sops.yaml; do sops encrypt --encrypted-regex . -i $file; done");
    }

    private void Write(string name, string text) => File.WriteAllText(_folder[name], text);

    private IEnumerable<string> FindWord() =>
        Directory
            .GetFiles(_folder.Path, "*", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains(_word, StringComparison.Ordinal));

    private async Task<string> RunAsync(int code, string line)
    {
        var run = await CliRun.StartAsync(TimeProvider.System, _variables, _folder.Path, "", line.Split(' '));
        Assert.True(run.ExitCode == code, $"{run.ExitCode}: {run.Error}");
        return run.Out + run.Error;
    }
}
