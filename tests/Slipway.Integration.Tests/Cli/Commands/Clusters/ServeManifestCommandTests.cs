using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Cilium;
using Slipway.Core.Files;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Clusters;

public sealed class ServeManifestCommandTests
{
    private const string Enforced = "\npolicies: {audit: false, hostFirewall: true, gossip: 8000-8030}\n";

    private const string Validator =
        "policies: {gossip: 8000-8030}\nvalidators: [{name: main, image: 'registry.example/agave:v4.5.0', "
        + "cluster: testnet, nodes: [val-1], ";

    private static readonly string[] s_manifest = ["serve", "manifest", "--image", "registry.example/slipway:1"];

    [Theory]
    [InlineData("patches: {all: [a/b.yaml]}", "\r\nmachine: {sysctls: {vm.swappiness: '1'}}\t\n", "secrets.yaml")]
    [InlineData("patches: {all: [a/b.yaml]}", "machine: {sysctls: {vm.swappiness: '1'}}\n", "secrets.yaml")]
    [InlineData("patches: {all: [a/b.yaml]}", "machine: {env: {https_proxy: 'http://me:PASSWORD@proxy'}}\n", "secrets.yaml a_b.yaml")]
    [InlineData("patches: {all: [{machine: {env: {LOGIN: PASSWORD}}}]}", "", "cluster.yaml secrets.yaml")]
    [InlineData(Validator + "variables: {RUST_LOG: info}}]", "", "secrets.yaml")]
    [InlineData(Validator + "variables: {SOLANA_METRICS_CONFIG: 'u=me,p=PASSWORD'}}]", "", "cluster.yaml secrets.yaml")]
    [InlineData(Validator + "patch: {metadata: {annotations: {login: xPASSWORD}}}}]", "", "cluster.yaml secrets.yaml")]
    [InlineData("xdp: {stake: {rpc: 'https://rpc.example/PASSWORD'}}", "", "cluster.yaml secrets.yaml")]
    [InlineData("profiles: {unused: {kernelArgs: [talos.config.inline=PASSWORD]}}", "", "cluster.yaml secrets.yaml")]
    [InlineData("profiles: {unused: {kernelArgs: [mitigations=off]}}", "", "secrets.yaml")]
    [InlineData(
        "  - {name: w9, address: 10.0.0.99, role: worker, install: {serial: S9}, talos: {kernelArgs: [own.login=PASSWORD]}}",
        "",
        "cluster.yaml secrets.yaml"
    )]
    public async Task Files_that_may_hold_secrets_are_printed_only_on_request_and_all_arrive_unchanged(
        string keys,
        string patch,
        string secret
    )
    {
        var password = Guid.NewGuid().ToString("N");
        var spec = CommandFolder.Spec.Replace("{serial: S2}", "{serial: S2}, disks: {ledger: {serial: L2}}", StringComparison.Ordinal);
        using var folder = new CommandFolder($"{spec}\n{keys.Replace("PASSWORD", password, StringComparison.Ordinal)}\n");
        PrivateFiles.Write(folder.At("a/b.yaml"), patch.Replace("PASSWORD", password, StringComparison.Ordinal));

        var (plain, whole) = (await folder.Run(s_manifest), await folder.Run([.. s_manifest, "--with-secrets"]));

        Assert.True(plain.ExitCode == 0, plain.Error);
        Assert.DoesNotContain(password, plain.Out + plain.Error, StringComparison.Ordinal);
        Assert.Equal(["Namespace", "ConfigMap", "Deployment", "Service"], Objects(plain).Keys);
        Assert.Equal(secret, string.Join(' ', Objects(whole)["Secret"]["data"]!.AsObject().Select(file => file.Key)));
        Assert.All(Mount(whole), file => Assert.Equal(File.ReadAllBytes(folder.At(file.Key)), file.Value));
    }

    [Theory]
    [InlineData("# the old login was PASSWORD", "ConfigMap")]
    [InlineData("daemon: {policy: observe}  #PASSWORD", "ConfigMap")]
    [InlineData(
        "patches:\n  all:\n  - machine:\n      sysctls:\n        kernel.domainname: |\n          # PASSWORD\n          text",
        "Secret"
    )]
    [InlineData("cilium: {chart: {folder: chart}}", "ConfigMap")]
    public async Task No_comment_and_no_file_of_a_chart_goes_into_the_ConfigMap(string keys, string holdsSpec)
    {
        var password = Guid.NewGuid().ToString("N");
        var spec = $"# Ünusual\n{CommandFolder.Spec}\n{keys.Replace("PASSWORD", password, StringComparison.Ordinal)}\n";
        using var folder = new CommandFolder(spec);
        PrivateFiles.Write(folder.At("chart/Chart.yaml"), $"description: {password}\n");

        var (plain, whole) = (await folder.Run(s_manifest), await folder.Run([.. s_manifest, "--with-secrets"]));

        Assert.True(plain.ExitCode == 0, plain.Error);
        Assert.DoesNotContain(password, plain.Out, StringComparison.Ordinal);
        Assert.NotNull(Objects(whole)[holdsSpec].Text("data", "cluster.yaml"));
        // The daemon's errors name lines of the operator's file.
        Assert.Equal(spec.Count('\n'), Mount(whole)["cluster.yaml"].Count((byte)'\n'));
    }

    [Fact]
    public async Task An_encrypted_file_of_a_chart_stays_encrypted_in_the_Secret_and_in_the_hint()
    {
        const string Encrypted = "password: ENC[AES256_GCM,data:AA==,type:str]\nsops: {}\n";
        using var folder = new CommandFolder($"{CommandFolder.Spec}\ncilium: {{chart: {{folder: chart}}}}\n");
        PrivateFiles.Write(folder.At("chart/Chart.yaml"), "name: cilium\n");
        PrivateFiles.Write(folder.At("chart/login.yaml"), Encrypted);

        var withSecrets = await folder.Run([.. s_manifest, "--with-secrets"]);
        var withoutSecrets = await folder.Run(s_manifest);

        Assert.Equal(Encoding.UTF8.GetBytes(Encrypted), Mount(withSecrets)["chart/login.yaml"]);
        Assert.Contains($"--from-file=chart_login.yaml={folder.At("chart/login.yaml")}", withoutSecrets.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_keys_the_pods_get_service_accounts_and_no_key()
    {
        using var folder = new CommandFolder(
            $"{CommandFolder.Spec}\npatches: {{controlPlane: [{Slipway.Core.Daemon.ReaderAccounts.Patch}]}}\n"
        );

        var run = await folder.Run([.. s_manifest, "--without-keys", "--with-secrets"]);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.DoesNotContain("secrets.yaml", run.Out, StringComparison.Ordinal);
        var objects = YamlValues.ReadAll("manifest", run.Out, []);
        var talos = objects.Single(one => one.Text("apiVersion") == "talos.dev/v1alpha1");
        Assert.Equal("os:reader", $"{Assert.Single(talos["spec"]!["roles"]!.AsArray())}");
        var volumes = objects.Single(one => one.Text("kind") == "Deployment").Items("spec", "template", "spec", "volumes");
        Assert.Contains(volumes, volume => volume.Text("secret", "secretName") == talos.Text("metadata", "name"));
        Assert.Contains("does not check machine configs", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "add this under patches.controlPlane")]
    [InlineData("daemon: {policy: repair}", "repairs need the cluster's keys")]
    [InlineData("configs: {controlPlane: base.yaml}", "base.yaml, which holds keys of the cluster")]
    [InlineData("configs: {controlPlane: utf16.yaml}", "utf16.yaml, which holds keys of the cluster")]
    public async Task Without_keys_a_spec_that_needs_them_or_lacks_the_access_to_Talos_is_refused(string keys, string reason)
    {
        using var folder = new CommandFolder();
        PrivateFiles.Write(folder.At("base.yaml"), (await folder.Run("config", "render", "--node", "cp1", "--show-secrets")).Out);
        File.Copy(folder.At("base.yaml"), folder.At("utf16.yaml"));
        File.WriteAllText(folder.At("utf16.yaml"), File.ReadAllText(folder.At("base.yaml")), Encoding.Unicode);
        File.AppendAllText(folder.At("cluster.yaml"), $"\n{keys}\n");

        var run = await folder.Run([.. s_manifest, "--without-keys"]);

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_pods_tolerate_the_taints_of_the_nodes_that_may_run_them()
    {
        var spec = Sample.Desired().Spec;
        var worker = spec.Workers.First() with { Taints = new Dictionary<string, string> { ["dedicated"] = "solana:NoExecute" } };

        var objects = new Slipway.Core.Daemon.DaemonManifest(
            spec,
            "slipway",
            [new("cluster.yaml", "cluster.yaml", "cluster.yaml", default, false)],
            [worker]
        ).Create(withSecret: false);

        var tolerations = objects.Single(one => one.Id.Kind == "Deployment").Content.Items("spec", "template", "spec", "tolerations");
        Assert.Equal(
            ["node-role.kubernetes.io/control-plane NoSchedule", "dedicated NoExecute"],
            tolerations.Select(toleration => $"{toleration["key"]} {toleration["effect"]}")
        );
    }

    [Fact]
    public async Task A_spec_that_names_files_above_its_folder_loads_from_the_mounted_files()
    {
        using var folder = new CommandFolder();
        PrivateFiles.Write(
            folder.At("prod/c.yaml"),
            $"{CommandFolder.Spec}\nsecrets: ../secrets.yaml\npatches: {{all: [../a/b.yaml, ../a_b.yaml]}}\n"
        );
        PrivateFiles.Write(folder.At("a/b.yaml"), "machine: {sysctls: {vm.swappiness: '1'}}\n");
        PrivateFiles.Write(folder.At("a_b.yaml"), "machine: {sysctls: {vm.dirty_ratio: '9'}}\n");

        var run = await folder.Run([.. s_manifest, "--with-secrets", "-f", "prod/c.yaml"]);

        // As the kubelet does it.
        var files = Mount(run);
        foreach (var (path, content) in files)
        {
            PrivateFiles.Write(folder.At($"pod/..data/{path}"), Encoding.UTF8.GetString(content));
            File.SetUnixFileMode(folder.At($"pod/..data/{path}"), UnixFileMode.UserRead | UnixFileMode.GroupRead);
            File.CreateSymbolicLink(folder.At($"pod/{path.Split('/')[0]}"), $"..data/{path.Split('/')[0]}");
        }

        Assert.Equal(4, files.Count);
        Assert.Contains("--file=/etc/slipway/prod/c.yaml", run.Out, StringComparison.Ordinal);
        var loaded = await folder.Run("validate", "-f", "pod/prod/c.yaml");
        Assert.True(loaded.ExitCode == 0 && !loaded.Error.Contains("other users", StringComparison.Ordinal), loaded.Error);
        File.SetUnixFileMode(folder.At("pod/secrets.yaml"), UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.NotEmpty(SecretFiles.Read(folder.At("pod/secrets.yaml")).Findings);
    }

    [Theory]
    [InlineData("\nsecrets: FOLDER/secrets.yaml\n", "write secrets.yaml instead")]
    [InlineData("\nsecrets: none.yaml\n", "run 'slipway up' first")]
    [InlineData(Enforced, "add 'inCluster: true' under 'daemon:'")]
    public async Task A_spec_that_cannot_work_in_a_pod_is_refused_with_the_fix(string keys, string fix)
    {
        using var folder = new CommandFolder();
        File.AppendAllText(folder.At("cluster.yaml"), keys.Replace("FOLDER", folder.Path, StringComparison.Ordinal));

        var run = await folder.Run(s_manifest);

        Assert.Equal((ExitCodes.BadInput, ""), (run.ExitCode, run.Out));
        Assert.Contains(fix, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_hint_for_the_Secret_also_replaces_one_that_exists()
    {
        using var folder = new CommandFolder();

        var run = await folder.Run(s_manifest);

        Assert.Matches(@" --dry-run=client -o yaml \| kubectl --kubeconfig \S+ apply --server-side -f -", run.Error);
    }

    [Fact]
    public async Task A_format_that_kubectl_does_not_take_comes_with_a_hint()
    {
        using var folder = new CommandFolder();

        var run = await folder.Run([.. s_manifest, "-o", "yaml"]);

        Assert.Contains("omit -o to print manifests for kubectl", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1, "only one node may run the daemon")]
    [InlineData("--node=cp1,val-2", 2, "val-2 is a worker")]
    public async Task A_worker_gets_the_keys_only_when_it_is_named(string flag, int replicas, string warning)
    {
        using var folder = new CommandFolder();

        var run = await folder.Run([.. s_manifest, .. flag.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal($"{replicas}", $"{Objects(run)["Deployment"]["spec"]!["replicas"]}");
        Assert.Contains(warning, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Policies_and_firewall_open_the_Talos_API_to_the_pods_only_when_the_spec_says_so(bool inCluster)
    {
        using var folder = new CommandFolder();
        var pod = Objects(await folder.Run(s_manifest))["Deployment"];
        await using var session = ClusterSession.Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = CommandFolder.Spec + Enforced + (inCluster ? "daemon: {inCluster: true}\n" : ""),
                Folder = folder.Path,
                StateFolder = folder.At("state"),
                Time = folder.Time,
            }
        );
        var labels = pod["spec"]!["template"]!["metadata"]!["labels"]!
            .AsObject()
            .ToDictionary(label => label.Key, label => $"{label.Value}");
        var policies = new PolicySimulation(session.Desired.Policies);

        Assert.Equal((inCluster, false), (Reaches(pod.Text("metadata", "namespace")!), Reaches("default")));
        Assert.All(session.Spec.Nodes, node =>
            Assert.Equal(
                inCluster,
                FirewallChain.Read(session.Spec, session.Desired.Configs[node.Name]).Admits("tcp", 50000, session.Spec.Network.PodCidrs[0])
            )
        );

        bool Reaches(string ns) =>
            ClusterEnds
                .KindsOfNodes(session.Spec, policies)
                .All(node => policies.Judge(NetworkEnd.Pod(ns, labels), node, 50000, Transport.Tcp).Outcome != PolicyOutcome.Dropped);
    }

    [Fact]
    public async Task The_pods_get_the_fence_and_the_variables_of_a_Secret()
    {
        using var folder = new CommandFolder();

        var run = await folder.Run([.. s_manifest, "--fence-command", "/bin/$(x)", "--fence-timeout", "2m", "--variables-from", "night"]);

        var container = Objects(run)["Deployment"].Items("spec", "template", "spec", "containers").Single();
        Assert.Equal("--fence-command=/bin/$$(x) --fence-timeout=120s", string.Join(' ', container["args"]!.AsArray().TakeLast(2)));
        Assert.Equal("night", container.Items("envFrom").Single().Text("secretRef", "name"));
    }

    private static Dictionary<string, JsonObject> Objects(CliRun run) =>
        YamlValues.ReadAll("manifest", run.Out, []).ToDictionary(item => item.Text("kind")!);

    /// <summary>The files of the pods' volume, by their paths.</summary>
    private static Dictionary<string, byte[]> Mount(CliRun run)
    {
        var objects = Objects(run);
        return (
            from source in objects["Deployment"].Items("spec", "template", "spec", "volumes").First().Items("projected", "sources")
            from item in source.Single().Value.Items("items")
            let key = item.Text("key")!
            let encoded = source.ContainsKey("secret") ? objects["Secret"].Text("data", key) : objects["ConfigMap"].Text("binaryData", key)
            select KeyValuePair.Create(
                item.Text("path")!,
                encoded is null ? Encoding.UTF8.GetBytes(objects["ConfigMap"].Text("data", key)!) : Convert.FromBase64String(encoded)
            )
        ).ToDictionary();
    }
}
