using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.Core.Support;
using Slipway.Testing.Credentials;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Machines.Configs;

/// <summary>The user's patches, base configs and variables, from the spec to the rendered config.</summary>
public sealed class OwnPatchesTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    private readonly Dictionary<string, string> _environment = [];

    public OwnPatchesTests() => SecretFiles.Create(_folder["secrets.yaml"], new(SecretsYaml.Write(TestSecrets.Bundle)));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("{zone: ams}", "ams")]
    [InlineData("{}", "fra")]
    public async Task A_node_overrides_the_cluster_and_the_cluster_overrides_its_files(string ofWorker, string expected)
    {
        File.WriteAllText(_folder["values.yaml"], "zone: lon\nrack: 7\n");
        WriteSpec("variables: {zone: fra}\nvariableFiles: [values.yaml]", "machine: {env: {PLACE: '${zone}-${rack}'}}", ofWorker);

        Assert.Contains($"PLACE: \"{expected}-7\"", await RenderAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("250", "${v}", "maxPods: 250")]
    [InlineData("'250'", "${v}", "maxPods: \"250\"")]
    [InlineData("25", "${v}0", "maxPods: \"250\"")]
    [InlineData("'{a: b} # c'", "${v}", "{a: b} # c")]
    [InlineData("'${w}'", "x${v}", "x${w}")]
    [InlineData("a", "$${v} ${v} $${HOME} $${v:-b}", "${v} a ${HOME} ${v:-b}")]
    [InlineData("a", "|\n        $${v} ${v} ${HOME} $${HOME}\n        b", "${v} a ${HOME} $${HOME}")]
    public async Task A_value_is_data_and_keeps_its_type(string value, string use, string expected)
    {
        WriteSpec($"variables: {{v: {value}, w: other}}", $"machine:\n  kubelet:\n    extraConfig:\n      maxPods: {use}\n");

        Assert.Contains(expected, await RenderAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_and_later_documents_get_variables_and_findings_keep_their_lines()
    {
        const string Patch = """
            machine:
              nodeLabels:
                example.com/${v}: yes-please
            ---
            apiVersion: v1alpha1
            kind: WatchdogTimerConfig
            device: /dev/${v}
            """;
        WriteSpec("variables: {v: watchdog7}", Patch);
        Assert.Matches("(?s)example.com/watchdog7.*/dev/watchdog7", await RenderAsync());

        File.AppendAllText(_folder["patch.yaml"], "\ntimeuot: 1m\n");
        Assert.Contains("patch.yaml:8:1: error", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_variable_that_only_another_node_has_is_an_error_and_a_typo_gets_a_suggestion()
    {
        WriteSpec("", "machine: {env: {A: '${rack}', B: '${rakc}'}}", ofWorker: "{rack: 7}");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Contains("error: the variable rack has no value for cp1", said, StringComparison.Ordinal);
        Assert.Contains("did you mean 'rack'?", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reference_without_a_value_stops_only_the_configs_that_have_it()
    {
        WriteSpec("", "machine: {env: {A: '${token}'}}");
        File.WriteAllText(_folder["cluster.yaml"], File.ReadAllText(_folder["cluster.yaml"]).Replace("{all:", "{worker:"));

        await RunAsync(ExitCodes.Ok, "config", "render", "--show-secrets", "--node", "cp1");
        Assert.Contains("${token} is not", await RunAsync(ExitCodes.BadInput, "config", "render", "--show-secrets", "--node", "w1"));
    }

    [Fact]
    public async Task A_variable_of_single_nodes_in_the_values_of_cilium_does_not_stop_the_configs()
    {
        WriteSpec("", "machine: {env: {PLACE: here}}", ofWorker: "{rack: '7'}");
        var spec = File.ReadAllText(_folder["cluster.yaml"]);
        File.WriteAllText(_folder["cluster.yaml"], spec.Replace("v1.20.6", "v1.20.6, values: {podLabels: {rack: '${rack}'} } "));

        Assert.Contains("only single nodes define the variable rack", await RunAsync(ExitCodes.BadInput, "validate"));
        Assert.Contains("PLACE: here", await RenderAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "${token}", "${token} is not a variable")]
    [InlineData("variables: {zone: fra}", "ntp.${region}.example", "${region} is not a variable")]
    [InlineData("variables: {zone: fra}", "ntp.${zone:-hunter2}.example", "more than a variable's name")]
    [InlineData("variables: {zone: fra}", "ntp.${ zone }.example", "more than a variable's name")]
    public async Task A_reference_without_a_value_is_an_error(string variables, string value, string expected)
    {
        WriteSpec(variables, $"machine: {{env: {{A: '{value}'}}}}");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Matches($"patch.yaml:1:.*error: .*{Regex.Escape(expected)}", said);
        Assert.DoesNotContain("hunter2", said, StringComparison.Ordinal);
        await RunAsync(ExitCodes.BadInput, "config", "render", "--show-secrets");
    }

    [Theory]
    [Trait("Needs", "sops")]
    [InlineData("LEAKone'LEAKtwo", "table")]
    [InlineData("LEAKone\"LEAKtwo", "json")]
    [InlineData("LEAKfirst --rpc-bigtable-app-profile-id LEAKsecond", "json")]
    public async Task An_encrypted_argument_is_masked_after_quoting_and_splitting(string value, string format)
    {
        using var sops = new SopsKey();
        _environment["SLIPWAY_SOPS"] = sops.Program;
        sops.WriteRule(_folder.Path);
        File.WriteAllText(_folder["values.yaml"], $"word: {value}\n");
        await sops.ShellAsync(_folder.Path, "sops encrypt -i values.yaml");
        WriteValidator("variableFiles: [values.yaml]", "'--rpc-bigtable-instance-name ${word}'");

        var said = await RunAsync(ExitCodes.Ok, "validator", "arguments", "-o", format);

        Assert.Contains("--rpc-bigtable-instance-name", said, StringComparison.Ordinal);
        Assert.DoesNotContain("LEAK", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reference_without_a_value_in_a_list_of_arguments_is_an_error()
    {
        WriteValidator("", "['--rpc-bigtable-instance-name=${lost}']");

        Assert.Contains("the variable lost, which nothing sets", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("u=mine,p=hunter2", true)]
    [InlineData("u=mainnet-beta_write,p=password", false)]
    public void The_login_for_Agaves_metrics_is_a_secret_unless_it_is_public(string login, bool isSecret) =>
        Assert.Equal(isSecret, PlainSecrets.IsSecretText($"host=https://metrics.example,db=a,{login}"));

    [Fact]
    public async Task Helm_values_are_not_printed_with_a_reference_that_has_no_value()
    {
        WriteSpec("", "machine: {env: {A: b}}");
        const string Values = "v1.20.6, values: {azure: {clientSecret: '${lost}'}}";
        File.WriteAllText(_folder["cluster.yaml"], File.ReadAllText(_folder["cluster.yaml"]).Replace("v1.20.6", Values));

        Assert.Contains("${lost} is not a variable", await RunAsync(ExitCodes.BadInput, "cilium", "values"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://rpc.example/?api-key=${v}", "abc")]
    [InlineData("${v}", "https://rpc.example/?api-key=abc")]
    public async Task The_URL_of_the_stake_source_accepts_a_variable(string url, string value)
    {
        const string Filtered = "  - {name: w2, address: 192.0.2.22, role: worker, install: {disk: /dev/sda}, profile: agave}";
        var keys = $"{Filtered}\nvariableFiles: [values.yaml]\nxdp: {{mode: observe, stake: {{rpc: '{url}'}}}}";
        WriteSpec(keys, "machine: {env: {A: b}}", talos: "v1.13.9, installer: registry.example/installer:v1.13.9");

        File.WriteAllText(_folder["values.yaml"], $"v: '{value}'");
        Assert.Contains("https://rpc.example/?api-key=abc", await RenderAsync("w2"), StringComparison.Ordinal);

        File.WriteAllText(_folder["values.yaml"], "other: a");
        Assert.Contains("xdp.stake.rpc: ${v} is not a variable", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "machine: {registries: {config: {r.example: {auth: {password:hunter2}}}}}")]
    [InlineData("daemon: {token:hunter2}", "machine: {env: {A: b}}")]
    [InlineData("daemon: token:hunter2", "machine: {env: {A: b}}")]
    public async Task A_password_without_a_blank_after_its_colon_is_not_quoted(string keys, string patch)
    {
        WriteSpec(keys, patch);

        Assert.DoesNotContain("hunter2", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Needs", "git")]
    [InlineData("machine: {registries: {config: {r.example: {auth: {password: '${PAT}'}}}}}")]
    [InlineData("machine: {registries: {mirrors: {r.example: {endpoints: ['https://nodes:${PAT}@m.example']}}}}")]
    public async Task The_warning_about_a_password_names_the_file_that_has_its_value(string patch)
    {
        Programs.Run("git", "init", "-q", _folder.Path);
        File.WriteAllText(_folder["values.yaml"], "PAT: hunter2hunter2\n");
        WriteSpec("variableFiles: [values.yaml]", patch);

        var said = await RunAsync(ExitCodes.Ok, "validate");

        Assert.Contains("values.yaml: warning: this file has a secret (PAT)", said, StringComparison.Ordinal);
        Assert.DoesNotContain("patch.yaml", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("- hunter2hunter2")]
    [InlineData("a: [hunter2hunter2]")]
    [InlineData("a: \"hunter2hunter2")]
    [InlineData("a: *hunter2hunter2")]
    [InlineData("a:hunter2hunter2\nb: c")]
    public async Task A_broken_file_of_variables_is_reported_without_its_content(string content)
    {
        File.WriteAllText(_folder["values.yaml"], content);
        WriteSpec("variableFiles: [values.yaml]", "machine: {env: {A: b}}");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Contains("values.yaml", said, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("zone: fra\n\track: 7\n", "values.yaml:2:.*tab")]
    [InlineData("zone: fra\nzone: ams\n", "values.yaml:2:.*twice")]
    [InlineData("zone: fra\nrack-id: 7\n", "values.yaml:2:.*underscores")]
    [InlineData("zone: fra\nrack: [7]\n", "values.yaml:2:.*rack has no single value")]
    [InlineData("zone: fra\nrack: *7\n", "values.yaml:2:.*quotes")]
    public async Task An_error_in_a_file_of_variables_names_its_line_and_cause(string content, string expected)
    {
        File.WriteAllText(_folder["values.yaml"], content);
        WriteSpec("variables: {other: x}\nvariableFiles: [values.yaml]", "machine: {env: {A: '${zone}', B: '${rack}'}}");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Matches(expected, said);
        Assert.DoesNotContain("is not a variable of the spec", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("${a}${a}")]
    [InlineData("*big")]
    public async Task A_patch_is_refused_before_its_variables_make_it_too_large(string use)
    {
        File.WriteAllText(_folder["values.yaml"], $"a: {new string('x', 1_000_000)}\n");
        var uses = string.Concat(Enumerable.Repeat($"  - {use}\n", 2_000));
        WriteSpec("variableFiles: [values.yaml]", $"machine:\n  certSANs:\n  - &big ${{a}}\n{uses}");

        Assert.Contains("patch.yaml: error: its variables add", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Endless_output_of_sops_is_refused()
    {
        _environment["SLIPWAY_SOPS"] = _folder["sops"];
        File.WriteAllText(_folder["sops"], "#!/bin/sh\nexec yes 'a: b'\n");
        File.SetUnixFileMode(_folder["sops"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        const string Ciphertext = "ENC[AES256_GCM,data:AAAA,iv:AAAA,tag:AAAA,type:str]";
        File.WriteAllText(_folder["values.yaml"], $"a: {Ciphertext}\nsops:\n    mac: {Ciphertext}\n    version: 3.10.0\n");
        WriteSpec("variableFiles: [values.yaml]", "machine: {env: {A: b}}");

        Assert.Contains("sops printed more than", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_keeps_the_secrets_that_its_script_creates_out_of_Git()
    {
        WriteSpec("", "machine: {env: {A: b}}");

        File.Delete(_folder["secrets.yaml"]);
        File.Delete(_folder[".gitignore"]);

        await RunAsync(ExitCodes.Ok, "export");

        Assert.Contains(File.ReadAllLines(_folder[".gitignore"]), line => line.EndsWith("secrets.yaml", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Needs", "sops")]
    public async Task A_value_from_SOPS_is_used_and_masked_even_in_a_harmless_field()
    {
        using var sops = new SopsKey();
        _environment["SLIPWAY_SOPS"] = sops.Program;
        var word = $"word{Guid.NewGuid():N}";
        sops.WriteRule(_folder.Path);
        await sops.ShellAsync(_folder.Path, $"echo 'word: {word}' > values.yaml; sops encrypt -i values.yaml");
        WriteSpec("variableFiles: [values.yaml]", "machine: {nodeLabels: {team: '${word}'}}");

        Assert.Contains(word, await RenderAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain(word, await RunAsync(ExitCodes.Ok, "config", "render", "--node", "w1"), StringComparison.Ordinal);

        WriteSpec("variableFiles: [values.yaml]", "machine: {time: {bootTimeout: '${word}'}}");
        Assert.DoesNotContain(word, await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Needs", "sops")]
    [InlineData("values.yaml", "${word}")]
    [InlineData("patch.yaml", "s3cr3t")]
    public async Task An_export_leaves_out_what_was_encrypted_even_if_it_is_short(string encrypted, string label)
    {
        using var sops = new SopsKey();
        _environment["SLIPWAY_SOPS"] = sops.Program;
        sops.WriteRule(_folder.Path);
        WriteSpec("variableFiles: [values.yaml]", $"machine: {{nodeLabels: {{team: '{label}'}}}}");
        await sops.ShellAsync(_folder.Path, $"echo 'word: s3cr3t' > values.yaml; sops encrypt -i {encrypted}");

        var said = await RunAsync(ExitCodes.Ok, "export");

        Assert.Contains("patch.yaml may hold a secret", said, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cr3t", ReadExport(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_leaves_out_secret_Helm_values()
    {
        WriteSpec("", "machine: {nodeLabels: {team: blue}}");
        const string Values = "v1.20.6, values: {azure: {clientSecret: hunter2hunter2}}";
        File.WriteAllText(_folder["cluster.yaml"], File.ReadAllText(_folder["cluster.yaml"]).Replace("v1.20.6", Values));

        var said = await RunAsync(ExitCodes.Ok, "export");

        Assert.Contains("lacks the entries of cilium.values", said, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", ReadExport(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("variables: {login: hunter2hunter2}", false)]
    [InlineData("nodes: [{variables: {login: hunter2hunter2}}]", false)]
    [InlineData("login: hunter2hunter2", true)]
    public void Variables_are_treated_as_secrets_in_support_bundles_and_manifests(string text, bool isVariableFile) =>
        Assert.True(new SpecSecrets(text, isVariableFile).HasAny);

    [Fact]
    public async Task An_export_has_the_harmless_patches_of_the_user_and_names_the_others()
    {
        File.WriteAllText(_folder["login.yaml"], "machine: {registries: {config: {r.example: {auth: {password: hunter2hunter2}}}}}");
        WriteSpec("", "machine: {nodeLabels: {team: blue}}");
        File.WriteAllText(
            _folder["cluster.yaml"],
            File.ReadAllText(_folder["cluster.yaml"]).Replace("[patch.yaml]", "[patch.yaml, login.yaml]")
        );

        var said = await RunAsync(ExitCodes.Ok, "export");

        var files = ReadExport();
        Assert.Contains("team: blue", files, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", files, StringComparison.Ordinal);
        Assert.Contains("login.yaml may hold a secret", said, StringComparison.Ordinal);
        Assert.Contains("already exists", await RunAsync(ExitCodes.Unsafe, "export"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_that_Talos_1_14_dropped_is_kept_by_the_contract_that_the_hint_names()
    {
        const string Patch = "machine: {kubelet: {extraMounts: [{destination: /var/a, source: /var/a, type: bind, options: [bind]}]}}";
        WriteSpec("", Patch, talos: "v1.14.0");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Contains("KubeletConfig has no field extraMounts", said, StringComparison.Ordinal);
        Assert.Contains("'configs: {contract: v1.13}'", said, StringComparison.Ordinal);
        WriteSpec("configs: {contract: v1.13}", Patch, talos: "v1.14.0");
        Assert.Contains("/var/a", await RenderAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("machine: {baseRuntimeSpecOverrides: {process: {cwd: /}}}", "CRIBaseRuntimeSpecConfig.overrides", false)]
    [InlineData("cluster: {apiServer: {auditPolicy: {rules: [{level: None}]}}}", "KubeAuditPolicyConfig.configuration", true)]
    public async Task A_free_form_section_that_Talos_1_14_moved_gets_only_hints_that_work(string patch, string field, bool contractHelps)
    {
        const string ValidatorNode = "  - {name: w2, address: 192.0.2.22, role: worker, install: {disk: /dev/sda}, profile: agave}";
        WriteSpec(ValidatorNode, patch, talos: "v1.14.0");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Contains($"this is {field}", said, StringComparison.Ordinal);
        Assert.DoesNotContain("remove that setting", said, StringComparison.Ordinal);
        Assert.Equal(contractHelps, said.Contains("contract: v1.13", StringComparison.Ordinal));
        WriteSpec(ValidatorNode + "\nconfigs: {contract: v1.13}", patch, talos: "v1.14.0");
        await RunAsync(contractHelps ? ExitCodes.Ok : ExitCodes.BadInput, "validate");
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("network: {dnsDomain: cluster.local}", false)]
    public async Task A_domain_of_the_base_config_that_only_a_default_replaces_is_reported(string network, bool isReported)
    {
        WriteSpec("", "machine: {env: {A: b}}");
        var config = await RenderAsync();
        File.WriteAllText(_folder["base.yaml"], config.Replace("cluster.local", "k8s.example", StringComparison.Ordinal));
        WriteSpec($"configs: {{worker: base.yaml}}\n{network}", "machine: {env: {A: b}}");

        var said = await RunAsync(ExitCodes.Ok, "validate");

        Assert.Equal(isReported, said.Contains("k8s.example is replaced by cluster.local", StringComparison.Ordinal));
    }

    private void WriteSpec(string keys, string patch, string ofWorker = "{}", string talos = "v1.13.9")
    {
        var variables = ofWorker == "{}" ? "" : $", variables: {ofWorker}";
        File.WriteAllText(_folder["patch.yaml"], patch);
        File.WriteAllText(
            _folder["cluster.yaml"],
            $$"""
            name: lab
            endpoint: https://192.0.2.11:6443
            talos: {version: {{talos}} }
            kubernetes: {version: v1.34.3}
            cilium: {version: v1.20.6}
            patches: {all: [patch.yaml]}
            nodes:
              - {name: cp1, address: 192.0.2.11, role: controlplane, install: {disk: /dev/sda} }
              - {name: w1, address: 192.0.2.21, role: worker, install: {disk: /dev/sda} {{variables}} }
            {{keys}}
            """
        );
    }

    private void WriteValidator(string keys, string arguments) =>
        WriteSpec(
            $$"""
              - {name: w2, address: 192.0.2.22, role: worker, install: {disk: /dev/sda}, profile: agave, disks: {ledger: {serial: A} } }
            validators: [{name: main, image: "registry.example/agave:v4.5.0", cluster: testnet, nodes: [w2], arguments: {{arguments}} }]
            policies: {gossip: 8000-8030}
            {{keys}}
            """,
            "machine: {env: {A: b}}"
        );

    private string ReadExport() =>
        string.Concat(Directory.GetFiles(_folder["exported"], "*", SearchOption.AllDirectories).Select(File.ReadAllText));

    private async Task<string> RenderAsync(string node = "w1")
    {
        var run = await CliRun.StartAsync(
            TimeProvider.System,
            _environment,
            _folder.Path,
            "",
            "config",
            "render",
            "--node",
            node,
            "--show-secrets"
        );
        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        return run.Out;
    }

    private async Task<string> RunAsync(int exitCode, params string[] args)
    {
        var run = await CliRun.StartAsync(TimeProvider.System, _environment, _folder.Path, "", args);
        Assert.True(run.ExitCode == exitCode, run.Out + run.Error);
        return run.Out + run.Error;
    }
}
