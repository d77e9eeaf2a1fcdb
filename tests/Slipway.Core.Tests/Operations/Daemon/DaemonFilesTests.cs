using Slipway.Core.Daemon.Effects;
using Slipway.Core.Preparing;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>Each reason for a file to go into the daemon's Secret instead of its ConfigMap.</summary>
public sealed class DaemonFilesTests : IDisposable
{
    private const string Harmless = "machine: {nodeLabels: {rack: one}}\n";
    private const string WithClusterKey = "machine: {nodeLabels: {rack: planted}}\n";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-daemon-files-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("cluster.yaml", "name: planted\n")]
    [InlineData("patch.yaml", WithClusterKey)]
    [InlineData("patch.yaml", "machine: ENC[AES256_GCM,data:AA==,type:str]\nsops: {}\n")]
    [InlineData("stake.yaml", WithClusterKey)]
    [InlineData("stake.yaml", "source: https://me:password@rpc.example\n")]
    public void A_file_that_has_a_secret_or_was_encrypted_is_secret(string name, string text)
    {
        foreach (var file in (string[])["secrets.yaml", "patch.yaml", "stake.yaml"])
        {
            File.WriteAllText(Path.Combine(_folder.FullName, file), file == name ? text : Harmless);
        }

        _folder.CreateSubdirectory("chart");
        var spec = Sample.Desired().Spec;
        spec = spec with
        {
            Patches = [new("patch.yaml", null, 1)],
            Xdp = new() { Stake = new() { File = "stake.yaml" } },
        };
        var folder = new SpecFolder("cluster.yaml", _folder.FullName) { Sops = (_, _, _) => Harmless };
        var reader = new DaemonFiles(spec, folder, content => content.Contains("planted", StringComparison.Ordinal));

        var files = reader.Read("cluster.yaml", name == "cluster.yaml" ? text : "name: sample\n");

        Assert.Equal([name], files.Where(file => file.IsSecret).Select(file => file.Path).Except(["secrets.yaml"]));
    }
}
