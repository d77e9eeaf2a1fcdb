using System.ComponentModel;
using Slipway.Core.Files;

namespace Slipway.Core.Leaving.Effects;

/// <summary>A change of cluster.yaml.</summary>
/// <param name="Before">The original text. The file is not overwritten if its content has changed since.</param>
/// <param name="Summary">A one-line description for the operator.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecEdit(string Path, string Before, string After, string Summary)
{
    /// <summary>Receives the new text once the file has it.</summary>
    internal Action<string>? OnWritten { get; init; }

    public PlannedAction Describe() => PlannedAction.Update(System.IO.Path.GetFileName(Path), Summary).On(TargetKind.File);

    /// <exception cref="SlipwayException">LocalState: the file has changed, or cannot be written.</exception>
    public void Write()
    {
        try
        {
            var now = RegularFile.ReadText(Path);
            if (now != Before && now != After)
            {
                throw Problem("someone changed it in the meantime", null);
            }

            if (now != After)
            {
                UserFiles.Rewrite(Path, After);
            }

            OnWritten?.Invoke(After);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Problem(error.Message, error);
        }
    }

    private SlipwayException Problem(string reason, Exception? error) =>
        new(FailureReason.LocalState, $"{Path} was not changed: {reason}", error)
        {
            Hint = $"edit the file yourself: {Summary}; then 'slipway up' does what is left",
        };
}
