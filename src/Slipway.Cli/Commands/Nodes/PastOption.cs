using System.CommandLine;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>Options of commands that print what nodes have written, and go on with what they write.</summary>
internal sealed class PastOption
{
    private const int Default = 100;

    private const int Most = 100_000;

    private readonly Option<int> _tail;

    private readonly Option<bool> _follow = new("--follow") { Description = "go on with new lines, until Ctrl-C" };

    /// <param name="what">Such as <c>lines</c>.</param>
    public PastOption(Command command, string what)
    {
        _tail = new Option<int>("--tail")
        {
            Description = $"the last {what} of each node, at most",
            HelpName = "number",
            DefaultValueFactory = _ => Default,
        };
        _tail.Validators.Add(result =>
        {
            if (result.Tokens is [var given] && (!int.TryParse(given.Value, out var number) || number is < 0 or > Most))
            {
                result.AddError($"--tail: '{given.Value}' is not a number from 0 to {Most}");
            }
        });
        command.Options.Add(_tail);
        command.Options.Add(_follow);
    }

    public int Count(CommandContext context) => context.Get(_tail);

    public bool Follows(CommandContext context) => context.Get(_follow);
}
