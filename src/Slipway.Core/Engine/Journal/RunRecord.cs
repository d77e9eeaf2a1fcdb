using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Journal;

/// <summary>The record of one past run.</summary>
/// <param name="Unfinished">Effects that started but neither completed nor failed, because the run was interrupted.</param>
/// <param name="Finished">False if the run was killed or is still running.</param>
/// <param name="DamagedLines">Lines that could not be read.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunRecord(string Folder, int Effects, IReadOnlyList<JournalLine> Unfinished, bool Finished, int DamagedLines)
{
    /// <summary>True if the run finished successfully; false if it failed or has not finished.</summary>
    public bool Succeeded { get; init; }

    /// <summary>The result for display: <c>succeeded</c>, <c>failed</c> or <c>interrupted</c>.</summary>
    [JsonIgnore]
    public string Result =>
        Succeeded ? "succeeded"
        : Finished ? "failed"
        : "interrupted";

    /// <summary>True if the run executed the phases of 'up'.</summary>
    public bool IsUp { get; init; }

    /// <summary>Time of the first and of the last line; null when no line could be read.</summary>
    public (DateTimeOffset First, DateTimeOffset Last)? Times { get; init; }
}
