namespace Slipway.Rehearsal;

/// <summary>A fault to inject. <see cref="FaultText.Parse"/> parses its command-line form.</summary>
public sealed record Fault
{
    public required FaultKind Kind { get; init; }

    /// <summary>The node's name; null for all nodes, or for a fault that targets no node (<see cref="FaultKind.ApiAway"/>).</summary>
    public string? Node { get; init; }

    /// <summary>For connection cuts: the method name without its service, such as <c>ApplyConfiguration</c>; null for any method.</summary>
    public string? Method { get; init; }

    /// <summary>For connection cuts: the number of calls that succeed first on each node, which targets later phases of a run.</summary>
    public int Skip { get; init; }

    /// <summary>
    /// For connection cuts: the number of calls to cut on each node. For <see cref="FaultKind.InstallFails"/>: the number of failed
    /// installs.
    /// </summary>
    public int Times { get; init; } = 1;

    /// <summary>For <see cref="FaultKind.Slow"/>: the slowdown factor.</summary>
    public double Factor { get; init; } = 1;

    /// <summary>For <see cref="FaultKind.ApiAway"/>: the duration of the outage, in virtual time.</summary>
    public TimeSpan Away { get; init; }

    /// <summary>
    /// For <see cref="FaultKind.ApiAway"/>: the virtual time until the outage, counted from the start of the API or of the phase, whichever
    /// is later.
    /// </summary>
    public TimeSpan After { get; init; }

    /// <summary>For <see cref="FaultKind.File"/>: absolute path on the node.</summary>
    public string? Path { get; init; }

    /// <summary>For <see cref="FaultKind.File"/>: the file's content, or null to remove the file.</summary>
    public string? Content { get; init; }

    /// <summary>For <see cref="FaultKind.Misconfiguration"/>: the problem to simulate.</summary>
    public Misconfiguration? Misconfiguration { get; init; }

    /// <summary>For <see cref="FaultKind.Lie"/>: how the compromised node misbehaves.</summary>
    public Lie? Lie { get; init; }

    /// <summary>The ID of the phase whose start activates the fault; null if the fault is active from the beginning.</summary>
    public string? Phase { get; init; }

    /// <summary>True if this fault has the given kind and applies to the named node.</summary>
    internal bool Strikes(FaultKind kind, string node) => Kind == kind && (Node is null || Node == node);
}

/// <summary>The ways in which a compromised node attacks its clients.</summary>
public enum Lie
{
    /// <summary>Messages, files and errors contain terminal escape codes.</summary>
    EscapeCodes,

    /// <summary>Every string contains terminal escape codes, including names and versions.</summary>
    EscapeCodesEverywhere,

    /// <summary>Streamed responses never end.</summary>
    EndlessAnswers,

    /// <summary>Calls are accepted but never answered.</summary>
    Silence,

    /// <summary>Configs are rejected with an error that quotes them.</summary>
    QuotedConfigs,
}

/// <summary>
/// Tracks which injected faults are active. A fault with a phase becomes active when that phase begins. Every call to a node reads the
/// active faults, so they are kept in one array that is replaced at each phase.
/// </summary>
internal sealed class FaultsState(IReadOnlyList<Fault> faults)
{
    private readonly HashSet<string> _begun = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile Fault[] _armed = [.. faults.Where(fault => fault.Phase is null)];

    public IReadOnlyList<Fault> Armed => _armed;

    public Fault? On(FaultKind kind, string node) => Array.Find(_armed, fault => fault.Strikes(kind, node));

    /// <returns>The faults that the phase activates; empty if the phase has already begun.</returns>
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
