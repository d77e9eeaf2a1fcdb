using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Core.Secrets;
using Slipway.Integration.Tests.Cli.Commands;
using Slipway.MachineConfig;
using Slipway.Talos.Talosconfig;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Core.Spec.Secrets;

/// <summary>Commands register each secret that they read, and mask it in all that they write.</summary>
public sealed class CommandRedactionTests
{
    private const string Keys = """
        patches: {all: [patch.yaml]}
        xdp: {stake: {rpc: 'https://rpc.example/hunter-in-rpc'}}
        cilium: {values: {podAnnotations: {team: hunter-in-values}}}
        """;

    private const string Patch = "machine:\n  env:\n    API_TOKEN: hunter-in-a-patch-file\n    LOGIN: hunter-in-config\n";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_support_bundle_masks_known_secrets_and_patterns_in_files_and_in_problems()
    {
        // No pattern recognizes the first three.
        const string Leak = "saw hunter-in-config hunter-in-values /hunter-in-rpc password=hunter-by-pattern";
        using var bench = CreateBench();
        var run = bench.Folder.At(".slipway/lab/runs/1");
        PrivateFiles.Write(Path.Combine(run, "plan.json"), Leak);
        File.AppendAllText(bench.Folder.At("cluster.yaml"), "# hunter in a comment\n");
        bench.Fake.Nodes["w1"].Files["/proc/version"] = Leak;
        var pod = new JsonObject { ["args"] = new JsonArray("hunter-in-pod") };
        await bench.Fake.ApplyAsync(new Manifest(new("v1", "Pod", "default", "a"), pod), Cancel);
        bench.Kubernetes = FailCalls(bench.Fake, nameof(ICluster.FindPodsAsync), Leak);

        await bench.RunAsync("support --to bundle.tar.gz");

        var files = ReadBundle(bench.Folder.At("bundle.tar.gz"));
        Assert.All(["/proc/version", "/plan.json", "/MISSING.txt"], name =>
            Assert.Contains(files, file =>
                file.Key.EndsWith(name, StringComparison.Ordinal) && file.Value.Contains("saw *** *** ***", StringComparison.Ordinal)
            )
        );
        Assert.All(files, file => Assert.DoesNotContain("hunter", file.Value, StringComparison.Ordinal));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(bench.Folder.At("bundle.tar.gz")));
    }

    [Fact]
    public async Task The_page_of_verify_masks_a_registered_secret()
    {
        using var bench = CreateBench();
        bench.Fake.Nodes["cp1"].EtcdMember = true;
        // Every report has this criterion, so its ID shows whether the page passes through the redactor.
        bench.Output.Redactor.Register(new Sensitive("cluster.converged"));

        await bench.RunAsync("verify --passive --html report.html");

        Assert.Contains(Sensitive.Mask, bench.Folder.Read("report.html"), StringComparison.Ordinal);
        Assert.DoesNotContain("cluster.converged", bench.Folder.Read("report.html"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_session_registers_the_secrets_of_its_files_and_the_keys_that_it_issues()
    {
        using var bench = CreateBench();

        await using var session = await ClusterSession.OpenAsync(bench.CreateContext("status"), Cancel);

        AssertSpecIsMasked(bench);
        AssertMasked(bench, session.Desired.Kubernetes.Client.Key!.Reveal().Trim());
        var talosconfig = TalosconfigText.Parse("talosconfig", session.Desired.Talosconfig.Reveal());
        AssertMasked(bench, SecretsYaml.Encode(talosconfig.Find("lab")!.Client!.Key!.Reveal()));
    }

    [Fact]
    public async Task A_fleet_without_rendered_configs_registers_the_secrets_of_its_files()
    {
        using var bench = CreateBench();
        var context = bench.CreateContext("service");

        await using var fleet = ClusterSession.OpenFleet(context, await SpecInput.ReadAsync(context, Cancel))!.Value.Fleet;

        AssertSpecIsMasked(bench);
    }

    [Fact]
    public async Task A_rescue_with_a_broken_spec_registers_the_keys_of_the_cluster()
    {
        using var bench = new CommandBench("patches: {all: [missing.yaml]}");

        await using var session = await ClusterSession.OpenForRescueAsync(bench.CreateContext("etcd status"), [], Cancel);

        AssertMasked(bench, TestSecrets.Bundle.ClusterSecret.Reveal());
    }

    [Fact]
    public async Task A_talosconfig_registers_its_key_and_the_login_of_the_proxy()
    {
        using var bench = CreateBench();
        await bench.Folder.Run("talosconfig");
        var path = bench.Folder.At("talosconfig");

        await using var nodes = TalosconfigNodes.Open(bench.CreateContext("service"), path, contextName: null, []);

        AssertMasked(bench, TalosconfigFile.Load(path).Find("lab")!.Client!.Key!.Reveal().Trim());
        AssertMasked(bench, nodes.Proxy.Login.Reveal());
    }

    [Fact]
    public async Task Generated_secrets_are_registered()
    {
        using var bench = new CommandBench();

        await bench.RunAsync("secrets generate --output-file new.yaml --talos-version v1.13.0");

        var (bundle, _) = SecretsYaml.Read("new.yaml", bench.Folder.Read("new.yaml"));
        AssertMasked(bench, bundle!.ClusterSecret.Reveal());
    }

    [Fact]
    public async Task The_keypair_of_a_validator_is_registered()
    {
        using var bench = new CommandBench("validators: [{name: main, image: 'example.org/agave:v4.5.0', cluster: testnet, nodes: [w1]}]");
        var keypair = Keypairs.Generate().Json.Reveal();
        PrivateFiles.Write(bench.Folder.At("id.json"), keypair);
        var context = bench.CreateContext("up --identity id.json");
        await using var session = await ClusterSession.OpenAsync(context, Cancel);

        await context.Parsed.CommandResult.Command.Options.OfType<IdentityOption>().Single().AddKeysAsync(context, session, Cancel);

        AssertMasked(bench, keypair);
    }

    [Theory]
    [InlineData("config render -n cp1")]
    [InlineData("config redact patch.yaml")]
    public async Task A_printed_config_masks_values_that_are_not_registered(string line)
    {
        using var bench = CreateBench();

        await bench.RunAsync(line);

        Assert.Contains("LOGIN: \"***\"", bench.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public void Both_streams_mask_a_registered_secret()
    {
        using var bench = new CommandBench();
        bench.Output.Redactor.Register(new Sensitive("hunter-22"));

        bench.Output.Text("result hunter-22 aHVudGVyLTIy");
        bench.Output.Note($"note hunter-22");

        Assert.Equal("result *** ***\nnote ***\n", bench.Printed);
    }

    [Fact]
    public void JSON_masks_a_sensitive_value_that_is_not_registered() =>
        Assert.Equal(Sensitive.Mask, (string?)Json.Document("SecretsBundle", TestSecrets.Bundle)["clusterSecret"]);

    [Fact]
    public async Task A_Secret_that_a_chart_generates_is_masked()
    {
        const string Manifests = "kind: ConfigMap\ndata: {a: Shown1}\n---\nkind: Secret\ndata: {tls.key: Hunter22}";
        using var bench = new CommandBench { Helm = Stub.Create<IHelm>(() => Task.FromResult(Manifests)) };

        await bench.RunAsync("cilium render");

        Assert.Contains("Shown1", bench.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("Hunter22", bench.Printed, StringComparison.Ordinal);
    }

    private static CommandBench CreateBench()
    {
        var bench = new CommandBench(Keys) { Variables = { ["HTTPS_PROXY"] = "http://me:hunter-in-proxy@proxy.invalid:3128" } };
        PrivateFiles.Write(bench.Folder.At("patch.yaml"), Patch);
        return bench;
    }

    private static void AssertSpecIsMasked(CommandBench bench)
    {
        AssertMasked(bench, TestSecrets.Bundle.Os.Key!.Reveal().Trim());
        AssertMasked(bench, "hunter-in-a-patch-file");
        AssertMasked(bench, "/hunter-in-rpc");
        AssertMasked(bench, ProxySettings.FromUrl(bench.Variables["HTTPS_PROXY"]).Login.Reveal());
    }

    private static void AssertMasked(CommandBench bench, string secret) =>
        Assert.Equal(Sensitive.Mask, bench.Output.Redactor.Redact(secret));

    private static ICluster FailCalls(ICluster cluster, string name, string message) =>
        Stub.Create<ICluster>(
            (method, args) =>
                method.Name == name ? throw new SlipwayException(FailureReason.Kubernetes, message) : method.Invoke(cluster, args)
        );

    private static Dictionary<string, string> ReadBundle(string path)
    {
        using var tar = new TarReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        Dictionary<string, string> files = [];
        while (tar.GetNextEntry(copyData: true) is { } entry)
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, entry.Mode);
            using var text = new StreamReader(entry.DataStream ?? Stream.Null);
            files[entry.Name] = text.ReadToEnd();
        }

        return files;
    }
}
