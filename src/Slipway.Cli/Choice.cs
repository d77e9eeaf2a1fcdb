using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;

namespace Slipway.Cli;

/// <summary>Options and arguments whose values are the members of an enum, in kebab-case.</summary>
internal static class Choice
{
    /// <summary>An option that defaults to the enum's first member.</summary>
    public static Option<T> Option<T>(string name, string[] aliases, string description)
        where T : struct, Enum
    {
        var option = new Option<T>(name, aliases)
        {
            Description = $"{description} (default {Format(default(T))})",
            HelpName = string.Join('|', FormatAll<T>()),
            CustomParser = result => Parse<T>(name, result),
        };
        // By default the library lists the members in C# spelling.
        option.CompletionSources.Clear();
        option.CompletionSources.Add([.. FormatAll<T>()]);
        return option;
    }

    /// <summary>An option that is null unless it is given.</summary>
    public static Option<T?> Optional<T>(string name, string description)
        where T : struct, Enum
    {
        var option = new Option<T?>(name)
        {
            Description = description,
            HelpName = string.Join('|', FormatAll<T>()),
            CustomParser = result => Parse<T>(name, result),
        };
        option.CompletionSources.Clear();
        option.CompletionSources.Add([.. FormatAll<T>()]);
        return option;
    }

    public static Argument<T> Argument<T>(string name, string description)
        where T : struct, Enum
    {
        var argument = new Argument<T>(name)
        {
            Description = description,
            HelpName = string.Join('|', FormatAll<T>()),
            CustomParser = result => Parse<T>(name, result),
        };
        argument.CompletionSources.Clear();
        argument.CompletionSources.Add([.. FormatAll<T>()]);
        return argument;
    }

    public static IEnumerable<string> FormatAll<T>()
        where T : struct, Enum => Enum.GetValues<T>().Select(Format);

    public static string Format<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    private static T Parse<T>(string name, ArgumentResult result)
        where T : struct, Enum
    {
        var given = result.Tokens.Count > 0 ? result.Tokens[^1].Value : "";
        var found = Array.FindAll(Enum.GetValues<T>(), value => Format(value).Equals(given, StringComparison.OrdinalIgnoreCase));
        if (found.Length == 0)
        {
            result.AddError($"{name}: '{given}' is not one of {string.Join(", ", FormatAll<T>())}");
        }

        return found.FirstOrDefault();
    }
}
