using Slipway.Cli.Serving;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class SpecFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-files-");
    private readonly SpecFiles _files = new();

    [Fact]
    public void A_file_that_was_missing_changes_when_it_appears()
    {
        Watch("patch.yaml");

        Write("patch.yaml");

        Assert.True(_files.HaveChanged());
    }

    [Fact]
    public void A_rename_is_a_change_also_with_the_same_size_and_time()
    {
        Write("cluster.yaml");
        Watch("cluster.yaml");

        File.Move(Write("new.yaml"), At("cluster.yaml"), overwrite: true);

        Assert.True(_files.HaveChanged());
    }

    [Fact]
    public void The_swap_of_a_mounted_ConfigMap_is_a_change()
    {
        Write("..1/cluster.yaml");
        Write("..2/cluster.yaml");
        File.CreateSymbolicLink(At("..data"), "..1");
        File.CreateSymbolicLink(At("cluster.yaml"), "..data/cluster.yaml");
        Watch("cluster.yaml");

        File.Delete(At("..data"));
        File.CreateSymbolicLink(At("..data"), "..2");

        Assert.True(_files.HaveChanged());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string At(string name) => Path.Combine(_folder.FullName, name);

    private void Watch(string name)
    {
        _files.Add(At(name));
        // Neither reading nor a neighbour counts.
        _ = File.Exists(At(name)) ? File.ReadAllText(At(name)) : "";
        Write("other.yaml");
        Assert.False(_files.HaveChanged());
    }

    private string Write(string name)
    {
        var path = At(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "name: prod\n");
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        return path;
    }
}
