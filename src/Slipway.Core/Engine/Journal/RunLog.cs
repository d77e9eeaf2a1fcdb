using System.ComponentModel;

namespace Slipway.Core.Reporting;

/// <summary>Writes every event of a run to the run's journal.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JournalReporter(IJournal journal) : IReporter
{
    /// <summary>The kind of the note that marks the end of a run, whether it succeeded or failed.</summary>
    public const string Finished = "run-finished";

    /// <summary>The kind of the note that marks a run of 'up', as opposed to a reboot, a rollback or an emergency command.</summary>
    public const string Up = "run-of-up";

    public void Report(RunEvent runEvent) => journal.Note(runEvent is RunFinished ? Finished : "event", runEvent);
}

/// <summary>Forwards each event to several reporters, in order.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CompositeReporter(params IReadOnlyList<IReporter> reporters) : IReporter
{
    public void Report(RunEvent runEvent)
    {
        foreach (var reporter in reporters)
        {
            reporter.Report(runEvent);
        }
    }
}

/// <summary>Reports the progress and notices of a run.</summary>
internal sealed class RunLog(IReporter reporter, TimeProvider time) : IReporter
{
    /// <summary>Id of the phase that runs now.</summary>
    public string Phase { get; set; } = "";

    public void Report(NodeSpec node, string state, string? detail = null) =>
        Report(new NodeProgress(node.Name, state, detail) { Time = time.GetUtcNow() });

    /// <param name="state">Describes the wait, such as <c>waiting for its Cilium agent</c>.</param>
    public void ReportWait(NodeSpec node, string state, TimeSpan timeout, string? detail = null) =>
        Report(new NodeProgress(node.Name, state, detail) { Time = time.GetUtcNow(), Timeout = timeout });

    /// <summary>Reports a notice that matters only while the current phase runs.</summary>
    public void Remark(string message) => Report(new Notice(false, message) { Time = time.GetUtcNow(), IsRemark = true });

    public void Notice(string message, bool warning = false) => Report(new Notice(warning, message) { Time = time.GetUtcNow() });

    /// <summary>Records a warning that the command also prints with its plan or as its error.</summary>
    public void RepeatWarning(string message) => Report(new Notice(true, message) { Time = time.GetUtcNow(), IsReportedElsewhere = true });

    public void Report(RunEvent runEvent) => reporter.Report(runEvent);
}
