using System.Globalization;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;

namespace Slipway.Agent.Running;

/// <summary>
/// Keeps the last valid configuration for a start that finds an invalid one: a typo and a reboot must not leave a node unguarded. The file
/// is an exact copy, and read as strictly.
/// </summary>
internal sealed class KeptConfig(string path)
{
    /// <returns>The configuration, or null when none can be used, and a message about what is in force now.</returns>
    public (AgentConfig? Config, string Message) Read()
    {
        try
        {
            var result = ConfigReader.Read(BoundedFile.Read(path, ConfigText.LargestFile));
            return result.Config is { } config
                ? (
                    config,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"the last good configuration is in force, kept in {path} since "
                            + $"{File.GetLastWriteTimeUtc(path):yyyy-MM-dd HH:mm} UTC"
                    )
                )
                : (null, $"the configuration that was kept is not good either: {result.Findings[0].In(path)}; observing with the defaults");
        }
        catch (Exception problem) when (problem is FileNotFoundException or DirectoryNotFoundException)
        {
            return (null, $"no good configuration was kept in {path}: observing with the defaults");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return (null, $"the configuration that was kept cannot be read: {problem.Message}; observing with the defaults");
        }
    }

    /// <summary>Null, or why a later start will not find it.</summary>
    public string? Write(byte[] content)
    {
        try
        {
            if (!Holds(content))
            {
                // An RPC's path may hold a key.
                AtomicFile.Write(path, file => file.Write(content), DraftFile.OwnerOnly);
            }

            return null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return $"the configuration cannot be kept for a start with a bad one: {path}: {problem.Message}";
        }
    }

    private bool Holds(byte[] content)
    {
        try
        {
            return BoundedFile.Read(path, ConfigText.LargestFile).AsSpan().SequenceEqual(content);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
