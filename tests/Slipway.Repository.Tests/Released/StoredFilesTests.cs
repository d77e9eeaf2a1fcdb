using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Agent.Configuration;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades.Effects;
using Slipway.MachineConfig;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;
using Slipway.Xdp.Status;

namespace Slipway.Repository.Tests.Released;

/// <summary>
/// Opens the files that each released format wrote. They come from a rehearsal of that commit: day 0, then a new installer and other
/// values. Formats 2 and 3 also reprovisioned w1, and formats 4 to 9 upgraded a validator with a spare.
/// Journals keep all effects and one event of each kind. Secrets are placeholders.
/// </summary>
public sealed partial class StoredFilesTests
{
    private const string Installer = "registry.example/installer-slipway-xdp-2:v1.13.9";

    // Format 1 wrote an RSA key here, also in a rehearsal.
    private static readonly SecretsBundle Secrets = TestSecrets.Bundle with { KubernetesServiceAccountKey = NewRsaKey() };

    public static TheoryData<int> Formats => [1, 2, 3, 4, 5, 6, 7, 8, 9];

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task Spec_and_secrets_give_configs_of_the_same_cluster(int format)
    {
        using var folder = Open(format);

        var run = await folder.Run("config", "render", "--show-secrets", "--output-dir", "configs");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.All(Placeholders(), secret => Assert.Contains(secret.Value, folder.Read("configs/cp1.yaml"), StringComparison.Ordinal));
        Assert.Contains(Installer, folder.Read("configs/w1.yaml"), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_spec_with_every_key_is_read(int format)
    {
        var result = SpecReader.Read("all-keys.yaml", File.ReadAllText(At(format, "all-keys.yaml")));

        Assert.True(result.Spec is not null, string.Join('\n', result.Findings));
    }

    [Theory]
    [InlineData("validate")]
    [InlineData("talosconfig", "t.yaml")]
    [InlineData("kubeconfig", "k.yaml")]
    [InlineData("rollback", "--list")]
    public async Task A_spec_that_enforces_without_a_stake_source_is_read(params string[] command)
    {
        using var folder = Open(1);

        var run = await folder.Run(command);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.DoesNotContain("stake source", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "enforce")]
    [InlineData(2, "enforce")]
    [InlineData(3, "enforce")]
    public async Task The_filter_gets_the_mode_of_the_spec(int format, string mode)
    {
        using var folder = Open(format);

        await folder.Run("config", "render", "--show-secrets", "--output-dir", "configs");

        Assert.Contains($"\"mode\": \"{mode}\"", folder.Read("configs/w1.yaml"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, new[] { 10, 9 })]
    [InlineData(2, new[] { 11, 6, 10 })]
    [InlineData(3, new[] { 11, 6, 8 })]
    [InlineData(4, new[] { 12, 7, 22 }, "StatefulSet/validators/w1")]
    [InlineData(5, new[] { 12, 8, 22 }, "StatefulSet/validators/w1")]
    [InlineData(6, new[] { 12, 8, 22 }, "StatefulSet/validators/w1")]
    [InlineData(7, new[] { 12, 8, 22 }, "StatefulSet/validators/w1")]
    [InlineData(8, new[] { 12, 8, 22 }, "StatefulSet/validators/w1")]
    [InlineData(9, new[] { 12, 8, 22 }, "StatefulSet/validators/w1")]
    public void Journals_tell_what_each_run_did(int format, int[] effects, string firstTarget = "w1")
    {
        var runs = JournalReader.Runs(State(format));
        var records = runs.Select(JournalReader.Read).ToList();

        Assert.Equal(effects, records.Select(record => record.Effects));
        Assert.All(records, record => Assert.Equal((true, 0, 0), (record.Succeeded, record.DamagedLines, record.Unfinished.Count)));
        Assert.Equal([runs[0]], runs.Where(run => JournalReader.HasEffect(run, PhaseIds.Bootstrap)));
        Assert.Equal(firstTarget, JournalReader.Effects(runs[^1])[0].Target);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void The_records_of_bootstrap_and_upgrades_are_read(int format)
    {
        var bootstrap = new BootstrapFile(State(format)).Read();

        Assert.Equal(("cp1", true, false), (bootstrap?.Node, bootstrap?.Confirmed, bootstrap?.IsDayZero));
        Assert.Equal(Installer, new UpgradeFile(State(format)).Read()["w1"].Image);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void The_record_of_a_reset_names_the_fingerprint_that_is_out_of_date(int format)
    {
        var spec = SpecReader.Read("cluster.yaml", File.ReadAllText(At(format, "cluster.yaml"))).Spec!;

        Assert.Equal(spec.Workers.Single().MaintenanceFingerprint, new ResetFile(State(format)).Read()["w1"].Fingerprint);
    }

    [Theory]
    [InlineData(1, new string[0])]
    [InlineData(2, new[] { "20261226T052139Z" })]
    [InlineData(3, new[] { "20261227T041958Z" })]
    [InlineData(4, new[] { "20261230T071031Z" })]
    [InlineData(5, new[] { "20270101T163952Z" })]
    [InlineData(6, new[] { "20270101T163715Z" })]
    [InlineData(7, new[] { "20270102T141136Z" })]
    [InlineData(8, new[] { "20270104T125544Z" })]
    [InlineData(9, new[] { "20270108T111230Z" })]
    public async Task Rollback_offers_the_runs_that_kept_a_former_state(int format, string[] offered)
    {
        using var folder = Open(format);

        var run = await folder.Run("rollback", "--list", "-o", "json");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(offered, JsonNode.Parse(run.Out)!["runs"]!.AsArray().Select(entry => (string)entry!["run"]!));
    }

    [Fact]
    public void The_former_state_has_config_version_release_and_policies()
    {
        using var folder = Open(2);

        var former = FormerFiles.Read(folder.At(".slipway/rehearsal/runs/20261226T052139Z"));

        Assert.Contains(Secrets.TrustdToken.Reveal(), former.Configs["w1"].Reveal(), StringComparison.Ordinal);
        Assert.Equal("v1.13.9", former.Talos["w1"].ToString());
        Assert.Equal((1, "cilium-1.16.19"), (former.Release?.Revision, former.Release?.Chart));
        Assert.Contains(former.Policies!, policy => policy.Id.Name == "slipway-validators");
    }

    [Fact]
    public void The_former_state_of_format_3_also_has_the_machine_and_what_it_had_booted()
    {
        using var folder = Open(3);

        var former = FormerFiles.Read(folder.At(".slipway/rehearsal/runs/20261227T041958Z"));

        Assert.Contains(Secrets.TrustdToken.Reveal(), former.Configs["w1"].Reveal(), StringComparison.Ordinal);
        Assert.Equal("5117a900-0000-4000-8000-000000000001", former.Machines["w1"]);
        Assert.Contains("Talos-v1.13.9.efi", former.Boots["w1"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public void From_format_4_on_the_former_state_also_has_the_validators(int format)
    {
        using var folder = Open(format);
        var former = FormerFiles.Read(JournalReader.Runs(new(folder.At(".slipway/rehearsal")))[^1]);

        Assert.Equal(["w1", "w2"], former.Validators!.Select(set => set.Id.Name));
    }

    // A node keeps its old file until its config is applied, which is after it has booted the new agent.
    [Theory]
    [InlineData(1, "xdp.json")]
    [InlineData(1, "xdp-all-keys.json")]
    [InlineData(2, "xdp.json")]
    [InlineData(2, "xdp-all-keys.json")]
    [InlineData(3, "xdp.json")]
    [InlineData(4, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    [InlineData(5, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    [InlineData(6, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    [InlineData(7, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    [InlineData(8, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    [InlineData(9, "xdp.json", Slipway.Xdp.FilterMode.Observe)]
    public void The_agent_reads_its_configuration(int format, string file, Slipway.Xdp.FilterMode mode = Slipway.Xdp.FilterMode.Enforce)
    {
        var result = ConfigReader.Read(File.ReadAllBytes(At(format, file)));

        Assert.True(result.Config is not null, string.Join('\n', result.Findings.Select(finding => finding.In(file))));
        Assert.Equal(mode, result.Config.Mode);
    }

    [Fact]
    public void The_status_file_of_an_old_agent_is_read()
    {
        var status = StatusJson.ReadStatus(File.ReadAllBytes(At(1, "status.json")));

        Assert.Equal(["enp1s0f0np0", "enp1s0f1np1"], status!.Interfaces.Select(link => link.Name));
        Assert.NotEmpty(status.Counters);
    }

    private static string At(int format, string name) => Path.Combine(Snapshot.Folder, $"Format{format}", name);

    private static StateFolder State(int format) => new(At(format, "state"));

    private static CommandFolder Open(int format)
    {
        var folder = new CommandFolder(File.ReadAllText(At(format, "cluster.yaml")));
        var secrets = Placeholders();
        Copy(At(format, "secrets.template"), folder.At("secrets.yaml"));
        foreach (var file in Directory.EnumerateFiles(At(format, "state"), "*", SearchOption.AllDirectories))
        {
            Copy(file, Path.Combine(folder.At(".slipway/rehearsal"), Path.GetRelativePath(At(format, "state"), file)));
        }

        return folder;

        void Copy(string from, string to) =>
            Core.Files.PrivateFiles.Write(to, Placeholder().Replace(File.ReadAllText(from), match => secrets[match.Groups[1].Value]));
    }

    private static Dictionary<string, string> Placeholders()
    {
        var values = new Dictionary<string, string>
        {
            ["ClusterId"] = Secrets.ClusterId,
            ["ClusterSecret"] = Secrets.ClusterSecret.Reveal(),
            ["BootstrapToken"] = Secrets.BootstrapToken.Reveal(),
            ["Secretbox"] = Secrets.SecretboxEncryptionSecret!.Reveal(),
            ["TrustdToken"] = Secrets.TrustdToken.Reveal(),
            ["ServiceAccountKey"] = Base64(Secrets.KubernetesServiceAccountKey.Reveal()),
        };
        (string, PemPair)[] pairs =
        [
            ("Etcd", Secrets.Etcd),
            ("K8s", Secrets.Kubernetes),
            ("Aggregator", Secrets.KubernetesAggregator),
            ("Os", Secrets.Os),
        ];
        foreach (var (name, pair) in pairs)
        {
            (values[$"{name}Crt"], values[$"{name}Key"]) = (Base64(pair.Certificate), Base64(pair.Key!.Reveal()));
        }

        return values;
    }

    private static string Base64(string pem) => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem));

    private static Sensitive NewRsaKey()
    {
        using var key = RSA.Create(2048);
        return new Sensitive(key.ExportRSAPrivateKeyPem() + "\n");
    }

    [GeneratedRegex(@"\$\{(\w+)\}")]
    private static partial Regex Placeholder();
}
