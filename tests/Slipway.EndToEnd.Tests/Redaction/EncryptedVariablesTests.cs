using System.Net;
using System.Security.Cryptography;
using Slipway.Cli;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Rehearse;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Redaction;

/// <summary>Every key that accepts a variable gets its own encrypted value, which must reach the cluster and nothing else.</summary>
[Trait("Needs", "sops")]
public sealed class EncryptedVariablesTests : IAsyncLifetime
{
    private const string Chart = "  chart: {standIn: true}";

    private const string Keys = """

        variableFiles: [variables.yaml]
        patches:
          all:
            - machine:
                nodeLabels: {team: "${label}", pin: "a${pin}"}
                registries: {config: {r.example: {auth: {username: nodes, password: "${registry}"}}}}
            - encrypted.yaml
        policies: {gossip: 8000-8030}
        xdp: {mode: observe, stake: {rpc: "http://127.0.0.1:9/?api-key=${rpc}"}}
        profiles: {agave: {installer: "registry.example/installer-slipway-xdp:v1.13.9"}}
        validators:
          - name: main
            image: registry.example/agave:v4.5.0
            cluster: testnet
            nodes: [w1]
            arguments: ["--log-messages-bytes-limit=1000", "--rpc-bigtable-instance-name=${argument}"]
            nodeArguments: {w1: 'export API_TOKEN="${exported}"'}
            variables: {SOLANA_METRICS_CONFIG: "host=https://metrics.example,p=${environment}"}
            patch: {metadata: {labels: {owner: "${pod}"}}}
        """;

    private static readonly string[] s_commands =
    [
        "validate",
        "plan -v",
        "status -v -o json",
        "doctor -v",
        "config render --node w1",
        "cilium values",
        "cilium diff",
        "validator arguments",
        "validator status",
        "monitoring",
        "export -f without-filter.yaml",
        "support",
    ];

    private readonly SopsKey _sops = new();

    private readonly Dictionary<string, string> _values = (
        (string[])["label", "registry", "helm", "argument", "environment", "exported", "pod", "rpc", "site", "pin"]
    ).ToDictionary(name => name, name => name == "pin" ? "LEAK1" : $"LEAK{name}{Guid.NewGuid():N}");

    private Lab _lab = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private Dictionary<string, string> Variables => new() { ["SLIPWAY_SOPS"] = _sops.Program, ["SLIPWAY_HELM"] = Tools.Helm };

    public async ValueTask InitializeAsync() => _lab = await Lab.StartAsync(1, 1, Cancel);

    public ValueTask DisposeAsync()
    {
        _sops.Dispose();
        return _lab.DisposeAsync();
    }

    [Fact]
    [Trait("Needs", "git")]
    public async Task No_encrypted_value_is_printed_staged_served_or_kept_with_a_run()
    {
        _sops.WriteRule(_lab.Folder);
        await ShellAsync("git init -q .");
        await ShellAsync("echo 'machine: {nodeLabels: {rack: LEAKpatch}}' >encrypted.yaml; sops encrypt -i encrypted.yaml");
        await WriteVariablesAsync(_values);
        await _lab.ChangeSpecAsync(
            spec => spec.Replace(Chart, $"{Chart}\n  values: {{azure: {{clientSecret: {_values["helm"]}}}}}") + Keys,
            Cancel
        );
        Assert.Contains("cilium.values.azure.clientSecret is a new credential", await RunAsync("up --yes", ExitCodes.Unsafe));

        await _lab.ChangeSpecAsync(spec => spec.Replace(_values["helm"], "\"${helm}\""), Cancel);
        await RunAsync("up --yes -v --progress plain", ExitCodes.Ok);
        await _lab.ChangeSpecAsync(spec => spec.Replace("{azure:", "{podAnnotations: {site: \"${site}\"}, azure:"), Cancel);
        await RunAsync("up --yes", ExitCodes.Ok);
        Assert.Contains("Cilium", await RunAsync("rollback --list", ExitCodes.Ok));
        Assert.Contains("podAnnotations", await RunAsync("rollback --dry-run", ExitCodes.Ok));
        var key = $"--from-literal=identity.json=[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]";
        await new UpgradeLab(_lab).KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", key);
        await _lab.PassAsync(TimeSpan.FromMinutes(5), Cancel);
        await RunAsync("validator logs main", ExitCodes.Ok);
        var deployed = await new UpgradeLab(_lab).KubectlAsync("get", "statefulsets", "-n", "validators", "-o", "json");
        Assert.All(["argument", "environment", "exported", "pod"], name => Assert.Contains(_values[name], deployed));
        Assert.Contains("xdp.stake.rpc", await RunAsync("export", ExitCodes.BadInput));
        await ShellAsync("sed '/^xdp:/d' cluster.yaml >without-filter.yaml");
        foreach (var command in s_commands)
        {
            await RunAsync(command);
        }

        // Halfway through a rotation, only the cluster has the previous value.
        await WriteVariablesAsync(new Dictionary<string, string>(_values) { ["site"] = $"{_values["site"]}rotated" });
        await RunAsync("support --to rotating.tar.gz", ExitCodes.Ok);
        await WriteVariablesAsync(new Dictionary<string, string>(_values) { ["label"] = "other", ["pod"] = "other" });
        Assert.Contains("machine.nodeLabels.team", await RunAsync("plan -v", ExitCodes.Ok));
        await RunAsync("doctor -v");
        await RunAsync("support --to rotated.tar.gz", ExitCodes.Ok);
        await WriteVariablesAsync(_values);

        await AssertStatusPageAsync();
        Assert.Equal("", await ShellAsync("git add . && { git grep --cached -l LEAK || true; grep -rl LEAK .slipway || true; }"));
        Assert.Equal(
            "",
            await ShellAsync("for bundle in *.tar.gz; do tar -xOzf \"$bundle\" >.git/bundle; grep LEAK .git/bundle || true; done")
        );
        await AssertImportAsync();

        // The cluster has these values, so they stop nothing, and where they are written changes nothing.
        var withReferences = await File.ReadAllTextAsync(Path.Combine(_lab.Folder, "cluster.yaml"), Cancel);
        await _lab.ChangeSpecAsync(spec => _values.Aggregate(spec, (text, one) => text.Replace($"${{{one.Key}}}", one.Value)), Cancel);
        await RunAsync("plan --detailed-exitcode", ExitCodes.Ok);

        await _lab.ChangeSpecAsync(_ => withReferences, Cancel);
        await WriteVariablesAsync(_values.Where(one => one.Key != "registry"));
        Assert.Contains("${registry} is not a variable", await RunAsync("up --yes", ExitCodes.BadInput));
        await RunAsync("validator logs main", ExitCodes.Ok);

        await WriteVariablesAsync(_values.Where(one => one.Key != "exported"));
        Assert.Contains("API_TOKEN uses ${exported}, which is not a variable", await RunAsync("up --yes", ExitCodes.BadInput));
        await WriteVariablesAsync(_values.Where(one => one.Key != "pod"));
        Assert.Contains("${pod} is not a variable", await RunAsync("up --yes", ExitCodes.BadInput));

        await WriteVariablesAsync(_values);
        await _lab.ChangeSpecAsync(spec => spec.Replace("\"${exported}\"", "''${exported}''"), Cancel);
        Assert.Contains("${exported} is in single quotes", await RunAsync("up --yes", ExitCodes.BadInput));
    }

    private async Task AssertStatusPageAsync()
    {
        // A value in a wrong place, which a finding quotes.
        await ShellAsync("sed 's/--log-messages-bytes-limit=1000/--authorized-voter=LEAKkey/' cluster.yaml >.git/watched.yaml");
        await ShellAsync("mv .git/watched.yaml watched.yaml");
        var listen = DaemonAddress.Next();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{listen}") };
        using var daemon = SlipwayProcess.Launch(
            new() { Folder = _lab.Folder, Variables = Variables },
            "serve",
            "-f",
            "watched.yaml",
            "--listen",
            listen
        );
        var log = daemon.StandardOutput.ReadToEndAsync(Cancel);
        _ = daemon.StandardError.ReadToEndAsync(Cancel);
        try
        {
            await http.UntilAsync("", page => page.Contains("would be refused"));
            Assert.DoesNotContain("LEAK", await http.GetStringAsync("", Cancel));

            http.DefaultRequestHeaders.Host = "slipway.example";
            using var page = await http.GetAsync("", Cancel);
            Assert.Equal(HttpStatusCode.Forbidden, page.StatusCode);
            Assert.Contains("slipway_checks_total", await http.GetStringAsync("metrics", Cancel));
        }
        finally
        {
            daemon.Kill();
        }

        Assert.DoesNotContain("LEAK", await log);
        await ShellAsync("rm watched.yaml");
    }

    /// <summary>An import cannot know the origin of a value, so it finds only those that look like credentials.</summary>
    private async Task AssertImportAsync()
    {
        await RunAsync("import --talosconfig .slipway/rehearsal/talosconfig --dir imported");

        Assert.Contains(_values["helm"], await ShellAsync("cat imported/variables.yaml"));
        Assert.Equal("", await ShellAsync("git add . && { git grep --cached -l -e LEAKhelm -e LEAKregistry || true; }"));
        Assert.DoesNotContain("release/cilium", await RunAsync("plan -f imported/cluster.yaml", ExitCodes.Ok));
    }

    private Task<string> WriteVariablesAsync(IEnumerable<KeyValuePair<string, string>> values) =>
        ShellAsync(
            $"echo '{string.Join('\n', values.Select(one => $"{one.Key}: {one.Value}"))}' >variables.yaml; sops encrypt -i variables.yaml"
        );

    private Task<string> ShellAsync(string line) => _sops.ShellAsync(_lab.Folder, line);

    /// <param name="exitCode">Null for any result of a command that has run.</param>
    private async Task<string> RunAsync(string command, int? exitCode = null)
    {
        var run = await CliRun.StartAsync(TimeProvider.System, Variables, _lab.Folder, "", command.Split(' '));
        var said = run.Out + run.Error;
        Assert.True(exitCode is null ? run.ExitCode != ExitCodes.BadInput : run.ExitCode == exitCode, $"{command}: {run.ExitCode}\n{said}");
        Assert.False(said.Contains("LEAK"), $"{command} prints a secret:\n{said}");
        return said;
    }
}
