namespace Slipway.Core.Failures;

/// <summary>What an operator does next: a manual step, a command, or both in that order. <see cref="Or"/> offers a choice.</summary>
/// <param name="Text">The text that precedes the command, if there is one, such as "switch the machine off, then run".</param>
/// <param name="Command">The command; null unless the text has exactly one command and ends with it.</param>
internal sealed record NextStep(string Text, AdvisedCommand? Command = null)
{
    /// <summary>The work that <see cref="Text"/> asks for before the command; null if there is none.</summary>
    public ManualStep? Manual { get; init; }

    /// <summary>The alternatives that the operator can choose from. Empty if the step is only text.</summary>
    public IReadOnlyList<NextStep> Options
    {
        get
        {
            if (First is not null)
            {
                return [.. First.Options, .. Second?.Options ?? []];
            }

            return Manual is null && Command is null ? [] : [this];
        }
    }

    // The steps that this step is composed of. A list would break the record's value equality.
    private NextStep? First { get; init; }

    private NextStep? Second { get; init; }

    /// <summary>The text that follows <see cref="First"/>: the separator of a choice, or a remark.</summary>
    private string Joint { get; init; } = "";

    /// <summary>True if <see cref="Joint"/> is a remark about the command of <see cref="First"/>.</summary>
    private bool ExplainsCommand { get; init; }

    /// <summary>The remarks at the start of <see cref="Text"/>.</summary>
    private string Preface { get; init; } = "";

    public static implicit operator NextStep(string text) => new(text);

    public static NextStep? FromText(string? text) => text is null ? null : new NextStep(text);

    public static NextStep Run(AdvisedCommand command) => new("run", command);

    public static NextStep SeeWhy(AdvisedCommand command) => new("see why with", command);

    /// <summary>Creates a step that repeats the failed command, described by <paramref name="text"/>.</summary>
    public static NextStep Retry(string text) => Do(new ManualStep.Retry(), text);

    /// <summary>Creates a step that starts with manual work, which <paramref name="text"/> describes.</summary>
    public static NextStep Do(ManualStep manual, string text, AdvisedCommand? command = null) => new(text, command) { Manual = manual };

    /// <summary>Returns the same step with a remark before it.</summary>
    public NextStep After(string remark) => WithPreface($"{remark}; ");

    /// <summary>Returns the same step with a remark after it. The remark includes its leading punctuation.</summary>
    public NextStep Append(string remark) => new($"{this}{remark}") { First = this, Joint = remark };

    /// <summary>Like <see cref="Append"/>, for a remark that <see cref="Map"/> drops if it replaces the command.</summary>
    public NextStep Explain(string remark) => Append(remark) with { ExplainsCommand = true };

    /// <summary>Returns a choice between this step and another one.</summary>
    public NextStep Or(NextStep other, string separator = "; ")
    {
        var hasCommand = Options.Any(option => option.Command is not null);
        var choice = hasCommand ? new NextStep($"{this}{separator}{other}") : new NextStep($"{this}{separator}{other.Text}", other.Command);
        return choice with { First = this, Second = other, Joint = separator };
    }

    /// <summary>Returns the same advice with each of its <see cref="Options"/> replaced.</summary>
    public NextStep Map(Func<NextStep, NextStep> replace)
    {
        if (First is null)
        {
            return Options.Count == 0 ? this : replace(this with { Text = Text[Preface.Length..], Preface = "" }).WithPreface(Preface);
        }

        var first = First.Map(replace);
        if (Second is not null)
        {
            // Two refused commands often have the same fix, so drop the duplicate.
            var second = Second.Map(replace);
            var isRepeated = second != Second && second.ListWork().SequenceEqual(first.ListWork());
            return (isRepeated ? first : first.Or(second, Joint)).WithPreface(Preface);
        }

        if (first == First)
        {
            return this;
        }

        return (ExplainsCommand ? first : first.Append(Joint)).WithPreface(Preface);
    }

    /// <summary>
    /// Returns this step, or null if it has neither a command nor a manual step. Use it if the step's text is already printed elsewhere.
    /// </summary>
    public NextStep? UnlessOnlyText() => Options.Count > 0 ? this : null;

    public override string ToString() => Command is null ? Text : $"{Text} '{Command}'";

    private IEnumerable<(ManualStep?, AdvisedCommand?)> ListWork() => Options.Select(option => (option.Manual, option.Command));

    private NextStep WithPreface(string preface) => this with { Text = preface + Text, Preface = preface + Preface };
}
