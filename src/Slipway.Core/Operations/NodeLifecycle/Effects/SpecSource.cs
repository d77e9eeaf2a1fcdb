using System.ComponentModel;
using Slipway.Core.Leaving.Effects;

namespace Slipway.Core.Operating;

/// <summary>The cluster.yaml file that an operation edits.</summary>
/// <param name="File">The file name as the user wrote it, for diagnostics.</param>
/// <param name="Path">Where the changed text is written; null for a spec that came from standard input.</param>
/// <param name="Build">Computes the desired state of the changed spec, with the same files and secrets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecSource(string File, string? Path, string Text, Func<ClusterSpec, Task<DesiredState>> Build)
{
    private Action<string>? OnWritten { get; init; }

    /// <exception cref="BadInputException">The text has errors.</exception>
    internal ClusterSpec Read(string text)
    {
        var result = SpecReader.Read(File, text);
        return result.Spec ?? throw new BadInputException(result.Findings);
    }

    /// <returns>Null when there is no new text, or no file to write it to.</returns>
    internal SpecEdit? Edit(string? text, string summary) =>
        Path is null || text is null ? null : new(Path, Text, text, summary) { OnWritten = OnWritten };

    /// <summary>
    /// Creates an operation that edits this spec. If a run writes the spec and then stops for a new plan, that plan starts from the written
    /// spec, as if the command had been repeated.
    /// </summary>
    internal Operation Follow(Func<SpecSource, Operation> create)
    {
        string? written = null;
        return async (readOnly, cancellationToken) =>
        {
            var operation = create(this with { Text = written ?? Text, OnWritten = text => written = text });
            if (written is null)
            {
                return await operation(readOnly, cancellationToken);
            }

            var desired = await Build(Read(written));
            var proposal = await operation(readOnly.For(desired), cancellationToken);
            return proposal with { Desired = proposal.Desired ?? desired };
        };
    }
}
