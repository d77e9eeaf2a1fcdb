using System.ComponentModel;
using Slipway.Core.Leaving.Effects;

namespace Slipway.Core.Operating;

/// <summary>The cluster.yaml of an operation that changes it.</summary>
/// <param name="File">As the user wrote it, for findings.</param>
/// <param name="Path">Where the changed text is written; null for a spec that came from standard input.</param>
/// <param name="Build">Works out the desired state of the changed spec, with the same files and secrets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecSource(string File, string? Path, string Text, Func<ClusterSpec, Task<DesiredState>> Build)
{
    /// <exception cref="BadInputException">The text has errors.</exception>
    internal ClusterSpec Read(string text) =>
        SpecReader.Read(File, text) is var read && read.Spec is { } spec ? spec : throw new BadInputException(read.Findings);

    /// <returns>Null when there is no new text, or no file to write it to.</returns>
    internal SpecEdit? Edit(string? text, string summary) => Path is null || text is null ? null : new(Path, Text, text, summary);
}
