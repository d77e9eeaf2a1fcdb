using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Talos.Talosconfig;

/// <summary>A talosconfig on disk.</summary>
public static class TalosconfigFile
{
    /// <exception cref="BadInputException">The content is wrong.</exception>
    /// <exception cref="SlipwayException">BadInput: the file cannot be read.</exception>
    public static TalosClientConfig Load(string path)
    {
        try
        {
            return TalosconfigText.Parse(path, RegularFile.ReadText(path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"cannot read the talosconfig {path}: {error.Message}", error)
            {
                Hint = "choose another file with --talosconfig or TALOSCONFIG",
            };
        }
    }

    /// <summary>Writes the file atomically with mode 0600, in a folder with mode 0700.</summary>
    /// <exception cref="SlipwayException">LocalState: it cannot be written.</exception>
    public static void Save(string path, TalosClientConfig config) => PrivateFiles.Write(path, TalosconfigWriter.Write(config).Reveal());
}
