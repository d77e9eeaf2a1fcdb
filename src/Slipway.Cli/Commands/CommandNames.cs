using System.CommandLine;

namespace Slipway.Cli.Commands;

internal static class CommandNames
{
    /// <summary>Subcommands and long options that can follow <paramref name="command"/>, without those hidden from help.</summary>
    public static IEnumerable<string> After(Command command)
    {
        var options = command.Options.Concat(Above(command).SelectMany(parent => parent.Options.Where(option => option.Recursive)));
        return command
            .Subcommands.Select(subcommand => subcommand.Name)
            .Concat(
                options
                    .Where(option => !option.Hidden)
                    .SelectMany(option => option.Aliases.Append(option.Name))
                    .Where(name => name.StartsWith("--", StringComparison.Ordinal))
            );
    }

    private static IEnumerable<Command> Above(Command command) =>
        command.Parents.OfType<Command>().SelectMany(parent => Above(parent).Prepend(parent));
}
