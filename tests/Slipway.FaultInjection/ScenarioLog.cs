namespace Slipway.FaultInjection;

/// <summary>What happened in one seed.</summary>
internal sealed class ScenarioLog(SteppedClock clock)
{
    public List<string> Lines { get; } = [];

    public List<string> Faults { get; } = [];

    /// <summary>The moves that did their work.</summary>
    public List<string> Successes { get; } = [];

    /// <summary>The number of steps in which the operator recovered the cluster.</summary>
    public int RecoverySteps { get; set; }

    public void Step(string text) => Lines.Add($@"{clock.Elapsed:hh\:mm\:ss} {text}");

    public void Detail(string text) => Step($"    {text}");

    public void Append(ScenarioLog next)
    {
        Lines.AddRange(next.Lines);
        Faults.AddRange(next.Faults);
        Successes.AddRange(next.Successes);
    }

    public void Fault(string text)
    {
        Faults.Add(text);
        Step($"FAULT: {text}");
    }
}
