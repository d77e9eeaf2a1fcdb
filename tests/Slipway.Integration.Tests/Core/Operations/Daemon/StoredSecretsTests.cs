using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Input;
using Slipway.Core.Daemon;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Importing;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Secrets.Effects;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Cli.Commands;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Daemon;

public sealed class StoredSecretsTests : RunTestBase
{
    [Fact]
    public async Task All_that_a_run_stores_is_private_and_ignored_by_git()
    {
        await UpAsync();
        RunLock.PrepareFolder(Fake.Folder);
        using var temporary = TemporarySecretFile.Create(Fake.Folder.HelmHome, "kubeconfig", new Sensitive("key"));

        var paths = Directory.GetFileSystemEntries(Fake.Folder.Path, "*", SearchOption.AllDirectories);

        Assert.Contains(Fake.Folder.Kubeconfig, paths);
        Assert.All(paths.Where(path => Path.GetFileName(path) != ".gitignore"), path =>
            Assert.Equal(UnixFileMode.None, File.GetUnixFileMode(path) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead))
        );
        Assert.Contains("*", File.ReadLines(Path.Combine(Fake.Folder.Path, ".gitignore")));
    }

    [Fact]
    public async Task A_secrets_file_that_appears_after_the_plan_is_not_replaced()
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var phase = SecretsPhase.For(Fake.Context(journal));
        PrivateFiles.Write(Fake.Desired.SecretsPath, "the only copy");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => phase.ApplyAsync([PlannedAction.Create("secrets", "write")], Cancel));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Equal("the only copy", await File.ReadAllTextAsync(Fake.Desired.SecretsPath, Cancel));
    }

    [Theory]
    [InlineData("secrets.yaml")]
    [InlineData("cluster.yaml")]
    public async Task An_import_replaces_no_file(string name)
    {
        using var bench = new CommandBench();
        var folder = bench.Folder.At("imported");
        PrivateFiles.Write(Path.Combine(folder, name), "the only copy");
        var imported = new ImportedSpec("", new Dictionary<string, Sensitive>(), []);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            ImportWriter.WriteAsync(bench.CreateContext("import"), folder, imported, new Sops(_ => null), new Sensitive("keys"))
        );

        Assert.EndsWith($"{name} already exists; nothing was written", error.Message, StringComparison.Ordinal);
        Assert.Equal(["the only copy"], Directory.GetFiles(folder).Select(File.ReadAllText));
    }

    [Theory]
    [InlineData("patches: {all: [file]}", "machine: {}", true)]
    [InlineData("xdp: {stake: {file: file}}", "[]", true)]
    [InlineData("xdp: {stake: {file: file}}", "[token=hunter]", false)]
    public void A_file_with_a_key_or_a_login_stays_out_of_the_daemons_ConfigMap(string keys, string content, bool hasKeys)
    {
        using var folder = new CommandFolder();
        PrivateFiles.Write(folder.At("file"), content);
        var text = $"{CommandFolder.Spec}\n{keys}";
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;

        var files = new DaemonFiles(spec, new("cluster.yaml", folder.Path), _ => hasKeys).Read("cluster.yaml", text);

        Assert.True(files.Single(file => file.Path == "file").IsSecret);
    }

    [Fact]
    public void The_daemons_pod_mounts_its_keys_without_access_for_others()
    {
        DaemonFile[] files = [new("cluster.yaml", "cluster.yaml", "cluster.yaml", default, true)];

        var objects = new DaemonManifest(Fake.Desired.Spec, "slipway", files, []).Create(withSecret: false);

        var pod = objects.Single(one => one.Id.Kind == "Deployment").Content["spec"]!["template"]!["spec"]!;
        Assert.Equal("440", Convert.ToString((int)pod["volumes"]![0]!["projected"]!["defaultMode"]!, 8));
    }

    [Fact]
    public void Allowing_a_bootstrap_keeps_the_record_of_an_earlier_one()
    {
        var file = new BootstrapFile(Fake.Folder);
        file.Write(new BootstrapRecord("cp2", Confirmed: true));

        file.AllowBootstrap();

        Assert.Equal("cp2", file.Read()!.Node);
    }
}
