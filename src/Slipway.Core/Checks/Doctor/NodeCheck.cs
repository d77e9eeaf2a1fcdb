using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>
/// One thing that is looked at on a node. A check is pure: it names the files that it needs, somebody fetches them, and it judges
/// what is there. To add one: put it into the list of its subject, in the folder Checks.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NodeCheck
{
    /// <summary>Such as <c>link.mtu</c>; stable, for scripts.</summary>
    public abstract string Id { get; }

    /// <summary>Why it matters, in one sentence.</summary>
    public abstract string Why { get; }

    public virtual CheckStages Stages => CheckStages.Running;

    /// <summary>Whether a failure before the first change ends a run; false for what is bad but leaves the run a way.</summary>
    public virtual bool EndsRun => true;

    /// <summary>Folders of the node whose names are needed; they are listed before <see cref="Files"/> is asked.</summary>
    public virtual IEnumerable<string> Folders(NodeSubject subject) => [];

    /// <summary>Regular files of the node that are needed; /proc and /sys among them.</summary>
    public virtual IEnumerable<string> Files(NodeSubject subject) => [];

    /// <summary>At least one line for a node that runs.</summary>
    public abstract IEnumerable<CheckLine> Evaluate(NodeSubject subject);

    protected CheckLine Pass(string expected, string got, string? of = null) => Line(CheckOutcome.Pass, expected, got, null, of);

    protected CheckLine Warn(string expected, string got, string fix, string? of = null) => Line(CheckOutcome.Warn, expected, got, fix, of);

    protected CheckLine Fail(string expected, string got, string fix, string? of = null) => Line(CheckOutcome.Fail, expected, got, fix, of);

    /// <summary>Pass when <paramref name="good"/>, else <paramref name="otherwise"/>.</summary>
    protected CheckLine Result(
        bool good,
        string expected,
        string got,
        string fix,
        string? of = null,
        CheckOutcome otherwise = CheckOutcome.Fail
    ) => Line(good ? CheckOutcome.Pass : otherwise, expected, got, good ? null : fix, of);

    protected CheckLine NotApplicable(string reason, string? of = null) => CheckLine.From(Id, Why, Verdict.NotApplicable(reason, of));

    protected CheckLine Unknown(string reason, string? of = null) => CheckLine.Unknown(Id, reason, Why, of);

    /// <summary>The line for a file that gives no text: <paramref name="absent"/> judges the one that is not there.</summary>
    protected CheckLine Unread(string path, FileContent content, Func<CheckLine> absent, string? of = null) =>
        content.IsAbsent ? absent() : Unknown($"{path}: {content.Problem}", of);

    private CheckLine Line(CheckOutcome outcome, string expected, string got, string? fix, string? of) =>
        CheckLine.From(Id, Why, Verdict.Pass(expected, got, of)) with
        {
            Outcome = outcome,
            Fix = fix,
        };
}

/// <summary>A check that is made of functions.</summary>
internal sealed class Check(
    string id,
    string why,
    Func<NodeSubject, IEnumerable<Verdict>> judge,
    CheckStages stages = CheckStages.Running,
    bool endsRun = true,
    Func<NodeSubject, IEnumerable<string>>? folders = null,
    Func<NodeSubject, IEnumerable<string>>? files = null
) : NodeCheck
{
    public override string Id => id;

    public override string Why => why;

    public override CheckStages Stages => stages;

    public override bool EndsRun => endsRun;

    public override IEnumerable<string> Folders(NodeSubject subject) => folders?.Invoke(subject) ?? [];

    public override IEnumerable<string> Files(NodeSubject subject) => files?.Invoke(subject) ?? [];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject) =>
        judge(subject).Select(verdict => CheckLine.From(id, why, verdict));
}
