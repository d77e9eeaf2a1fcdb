using System.CommandLine;
using System.Text.Json;

namespace Slipway.Repository.Tests.Released;

/// <summary>Describes what a script can type, hidden names included, as lines of a <see cref="Snapshot"/>.</summary>
internal static class CommandLineSurface
{
    public static IEnumerable<string> Lines(string path, Command command) =>
        [
            $"{path}: command",
            .. command.Options.SelectMany(Describe).Select(fact => $"{path}: {fact}"),
            .. command.Arguments.SelectMany(Describe).Select(fact => $"{path}: {fact}"),
            .. command.Subcommands.SelectMany(child => child.Aliases.Append(child.Name).SelectMany(name => Lines($"{path} {name}", child))),
        ];

    private static IEnumerable<string> Describe(Option option) =>
        [
            .. option.Aliases.Select(alias => $"{alias} is {option.Name}"),
            .. Values(option.Name, option.Arity, option.ValueType),
            .. If(option.Arity.MinimumNumberOfValues == 0, $"{option.Name} stands alone"),
            .. If(option.AllowMultipleArgumentsPerToken, $"{option.Name} takes several words in a row"),
            .. If(option.Recursive, $"{option.Name} holds for all subcommands"),
            .. If(option.Required, $"requires {option.Name}"),
        ];

    // By position, because nobody types the name of an argument.
    private static IEnumerable<string> Describe(Argument argument, int index) =>
        [
            .. Values($"argument {index + 1}", argument.Arity, argument.ValueType),
            .. If(argument.Arity.MinimumNumberOfValues > 0 && !argument.HasDefaultValue, $"requires argument {index + 1}"),
        ];

    private static IEnumerable<string> Values(string name, ArgumentArity arity, Type type)
    {
        var one = Nullable.GetUnderlyingType(type) ?? type.GetElementType() ?? type;
        return
        [
            .. If(arity.MaximumNumberOfValues > 0 && one != typeof(bool), $"{name} takes a value"),
            .. If(arity.MaximumNumberOfValues > 1, $"{name} takes many values"),
            .. (one.IsEnum ? Enum.GetNames(one) : []).Select(choice =>
                $"{name} takes {JsonNamingPolicy.KebabCaseLower.ConvertName(choice)}"
            ),
        ];
    }

    private static string[] If(bool condition, string fact) => condition ? [fact] : [];
}
