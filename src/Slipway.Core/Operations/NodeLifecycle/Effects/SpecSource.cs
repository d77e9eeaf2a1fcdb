using System.ComponentModel;
using Slipway.Core.Files;
using Slipway.Core.Leaving.Effects;

namespace Slipway.Core.Operating;

/// <summary>The cluster.yaml file that an operation edits.</summary>
/// <param name="File">The file name as the user wrote it, for diagnostics.</param>
/// <param name="Path">Where the changed text is written; null for a spec that came from standard input.</param>
/// <param name="Build">Computes the desired state of the changed spec, with the same files and secrets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecSource(string File, string? Path, string Text, Func<ClusterSpec, Task<DesiredState>> Build)
{
    /// <exception cref="BadInputException">The text has errors.</exception>
    internal ClusterSpec Read(string text)
    {
        var result = SpecReader.Read(File, text);
        return result.Spec ?? throw new BadInputException(result.Findings);
    }

    /// <summary>True if the file has this text now.</summary>
    internal bool IsSavedAs(string text) => System.IO.File.Exists(Path) && RegularFile.ReadText(Path) == text;

    /// <returns>Null when there is no new text, or no file to write it to.</returns>
    internal SpecEdit? Edit(string? text, string summary) => Path is null || text is null ? null : new(Path, Text, text, summary);
}
