using System.Globalization;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;

namespace Slipway.Agent.Running;

/// <summary>
/// Saves the last valid configuration as a fallback for startup, so that a typo followed by a reboot does not leave the node unprotected.
/// The saved file is an exact copy and is validated like the original.
/// </summary>
internal sealed class FallbackConfig(string path)
{
    /// <returns>The saved configuration, or null if none is usable, and a message that says which configuration is active.</returns>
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

    /// <summary>Saves the configuration. Returns null on success, or else the error message.</summary>
    public string? Write(byte[] content)
    {
        try
        {
            if (!Holds(content))
            {
                // The file is owner-only because an RPC URL may contain an API key.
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
