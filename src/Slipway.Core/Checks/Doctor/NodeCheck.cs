using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>
/// One check of a node. A check is pure: it declares the files that it needs, the caller fetches them, and the check evaluates them. To add
/// a check, put it into the list for its topic in the Checks folder.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NodeCheck
{
    /// <summary>The check's ID, such as <c>link.mtu</c>. IDs are stable, because scripts use them.</summary>
    public abstract string Id { get; }

    /// <summary>Why the check matters, in one sentence.</summary>
    public abstract string Why { get; }

    public virtual CheckStages Stages => CheckStages.Running;

    /// <summary>True if a failure before the first change aborts a run; false for problems that still let the run proceed.</summary>
    public virtual bool EndsRun => true;

    /// <summary>Returns the node's folders that the check needs listed. They are listed before <see cref="Files"/> is called.</summary>
    public virtual IEnumerable<string> Folders(NodeSubject subject) => [];

    /// <summary>Returns the node's regular files that the check needs, including files in /proc and /sys.</summary>
    public virtual IEnumerable<string> Files(NodeSubject subject) => [];

    /// <summary>Runs the check. Returns at least one result for a running node.</summary>
    public abstract IEnumerable<CheckLine> Evaluate(NodeSubject subject);

    protected CheckLine Pass(string expected, string got, string? of = null) => Line(CheckOutcome.Pass, expected, got, null, of);

    protected CheckLine Warn(string expected, string got, string fix, string? of = null) => Line(CheckOutcome.Warn, expected, got, fix, of);

    protected CheckLine Fail(string expected, string got, string fix, string? of = null) => Line(CheckOutcome.Fail, expected, got, fix, of);

    /// <summary>
    /// Returns a passing result if <paramref name="good"/> is true; otherwise a result with the outcome <paramref name="otherwise"/>.
    /// </summary>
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

    /// <summary>
    /// Returns the result for a file that could not be read: the result of <paramref name="absent"/> if the file does not exist, otherwise
    /// an unknown result.
    /// </summary>
    protected CheckLine Unread(string path, FileContent content, Func<CheckLine> absent, string? of = null) =>
        content.IsAbsent ? absent() : Unknown($"{path}: {content.Problem}", of);

    private CheckLine Line(CheckOutcome outcome, string expected, string got, string? fix, string? of) =>
        CheckLine.From(Id, Why, Verdict.Pass(expected, got, of)) with
        {
            Outcome = outcome,
            Fix = fix,
        };
}

/// <summary>A check that is defined by delegates.</summary>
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
        judge(subject).Select(verdict => CheckLine.From(id, why, subject.SecretPlaces.Mask(verdict)));
}
