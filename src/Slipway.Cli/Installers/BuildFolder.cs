namespace Slipway.Cli.Installers;

/// <summary>
/// The working directory of one build. It is next to the installer, so that the final rename is atomic, and has a unique name, because
/// another process may be building too. A lock file shows that its process is alive.
/// </summary>
internal sealed class BuildFolder : IDisposable
{
    private const string LockName = "lock";

    private readonly FileStream _lock;

    private BuildFolder(string path)
    {
        Path = path;
        _lock = Lock(path, FileMode.CreateNew);
    }

    public string Path { get; }

    /// <summary>Creates the directory, and deletes those that killed builds left behind.</summary>
    public static BuildFolder Create(string installer)
    {
        var folder = Directory.CreateDirectory($"{installer}.{Guid.NewGuid():N}.work");
        foreach (var other in folder.Parent!.GetDirectories("*.tar.*.work"))
        {
            DeleteIfAbandoned(other.FullName);
        }

        return new BuildFolder(folder.FullName);
    }

    public void Dispose()
    {
        _lock.Dispose();
        Delete(Path);
    }

    private static FileStream Lock(string folder, FileMode mode) =>
        new(System.IO.Path.Combine(folder, LockName), mode, FileAccess.Write, FileShare.None);

    private static void DeleteIfAbandoned(string folder)
    {
        try
        {
            Lock(folder, FileMode.Open).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The directory's build is still running, or is about to take the lock.
            return;
        }

        Delete(folder);
    }

    private static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A container may still be writing there. A failed cleanup must not hide the build's result.
        }
    }
}
