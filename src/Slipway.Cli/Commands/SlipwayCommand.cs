using System.CommandLine;

namespace Slipway.Cli.Commands;

/// <summary>Base class of all commands.</summary>
public abstract class SlipwayCommand(string name, string description) : Command(name, description)
{
    /// <summary>Examples for --help.</summary>
    public abstract IReadOnlyList<Example> Examples { get; }

    /// <summary>
    /// True if the command prints all warnings about the spec, including advice, because operators use it to review the spec.
    /// </summary>
    public virtual bool GivesAdvice => false;

    /// <summary>True for a command that shows a plan. Warnings about the spec are then printed after the plan.</summary>
    internal virtual bool ShowsPlan => false;

    /// <summary>Runs the command and returns one of <see cref="ExitCodes"/>. Failures are exceptions; CliApplication prints them.</summary>
    public abstract Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken);

    /// <summary>Adds options in the order in which --help lists them.</summary>
    protected void AddOptions(params IEnumerable<Option> options)
    {
        foreach (var option in options)
        {
            Options.Add(option);
        }
    }
}

/// <param name="Line">A command line that works when copied.</param>
public sealed record Example(string Line, string Purpose);

/// <summary>A group of subcommands. Prints its help if no subcommand is given.</summary>
internal sealed class CommandGroup : Command
{
    public CommandGroup(string name, string description, params SlipwayCommand[] commands)
        : base(name, description)
    {
        foreach (var command in commands)
        {
            Subcommands.Add(command);
        }
    }
}
