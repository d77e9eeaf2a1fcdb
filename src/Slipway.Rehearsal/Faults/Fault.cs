namespace Slipway.Rehearsal;

/// <summary>A fault on order. <see cref="FaultText.Parse"/> reads the short form of the command line.</summary>
public sealed record Fault
{
    public required FaultKind Kind { get; init; }

    /// <summary>The node's name; null for every node, or where no node is meant (<see cref="FaultKind.ApiAway"/>).</summary>
    public string? Node { get; init; }

    /// <summary>For the cuts: the method's name without its service, such as <c>ApplyConfiguration</c>; null for any.</summary>
    public string? Method { get; init; }

    /// <summary>For the cuts: how many calls are let through first, on each node: later phases of a run are struck that way.</summary>
    public int Skip { get; init; }

    /// <summary>
    /// For the cuts: how many calls are struck, on each node. For <see cref="FaultKind.InstallFails"/>: how many installs.
    /// </summary>
    public int Times { get; init; } = 1;

    /// <summary>For <see cref="FaultKind.Slow"/>.</summary>
    public double Factor { get; init; } = 1;

    /// <summary>For <see cref="FaultKind.ApiAway"/>: virtual time that the API is away.</summary>
    public TimeSpan Away { get; init; }

    /// <summary>
    /// For <see cref="FaultKind.ApiAway"/>: virtual time between the API's first appearance (or the phase's beginning, if that is later)
    /// and its going away.
    /// </summary>
    public TimeSpan After { get; init; }

    /// <summary>For <see cref="FaultKind.File"/>: absolute path on the node.</summary>
    public string? Path { get; init; }

    /// <summary>For <see cref="FaultKind.File"/>: null takes the file away.</summary>
    public string? Content { get; init; }

    /// <summary>For <see cref="FaultKind.Misconfiguration"/>.</summary>
    public Misconfiguration? Misconfiguration { get; init; }

    /// <summary>For <see cref="FaultKind.Lie"/>.</summary>
    public Lie? Lie { get; init; }

    /// <summary>The phase of the run, by its id, as which begins the fault strikes; null when it lies in wait from the start.</summary>
    public string? Phase { get; init; }

    /// <summary>Whether the fault is meant for the node of this name.</summary>
    internal bool Strikes(FaultKind kind, string node) => Kind == kind && (Node is null || Node == node);
}

/// <summary>How a node that somebody else has taken over harms whoever asks it.</summary>
public enum Lie
{
    /// <summary>Sentences, files and errors hold codes that a terminal obeys.</summary>
    EscapeCodes,

    /// <summary>The same in every text, names and versions among them.</summary>
    EscapeCodesEverywhere,

    /// <summary>Streamed responses never end.</summary>
    EndlessAnswers,

    /// <summary>Calls are taken and not answered.</summary>
    Silence,

    /// <summary>Configs are refused, and the refusal quotes them.</summary>
    QuotedConfigs,
}

/// <summary>
/// The faults on order, and which of them lie in wait: those that wait for a phase strike from its beginning on. Every call to every
/// node asks for them, so they are one array, which is exchanged when a phase begins.
/// </summary>
internal sealed class FaultsState(IReadOnlyList<Fault> faults)
{
    private readonly HashSet<string> _begun = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile Fault[] _armed = [.. faults.Where(fault => fault.Phase is null)];

    public IReadOnlyList<Fault> Armed => _armed;

    public Fault? On(FaultKind kind, string node) => Array.Find(_armed, fault => fault.Strikes(kind, node));

    /// <returns>The faults that this arms; nothing when the phase has begun before.</returns>
    public IReadOnlyList<Fault> Begin(string phase)
    {
        lock (_gate)
        {
            if (!_begun.Add(phase))
            {
                return [];
            }

            _armed = [.. faults.Where(fault => fault.Phase is null || _begun.Contains(fault.Phase))];
            return [.. faults.Where(fault => fault.Phase == phase)];
        }
    }
}
