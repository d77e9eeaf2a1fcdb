using Slipway.Core.Ports;

namespace Slipway.Core.Reporting;

/// <summary>Writes every event of a run into its journal, beside the effects.</summary>
public sealed class JournalReporter(IJournal journal) : IReporter
{
    /// <summary>The kind of the note that marks a run as ended, well or not.</summary>
    public const string Finished = "run-finished";

    /// <summary>The kind of the note that marks a run of 'up', as opposed to a reboot, a rollback or an emergency command.</summary>
    public const string Up = "run-of-up";

    public void Report(RunEvent runEvent) => journal.Note(runEvent is RunFinished ? Finished : "event", runEvent);
}
