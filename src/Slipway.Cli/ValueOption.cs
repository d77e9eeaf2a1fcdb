using System.CommandLine;

namespace Slipway.Cli;

/// <summary>Options whose value is checked while the command line is parsed.</summary>
internal static class ValueOption
{
    /// <param name="parse">Returns null if the text is not a valid value.</param>
    /// <param name="error">Returns the error message for invalid text.</param>
    public static Option<T> Parsed<T>(string name, string shape, string description, Func<string, T> parse, Func<string, string> error) =>
        new(name)
        {
            Description = description,
            HelpName = shape,
            CustomParser = result =>
            {
                var value = parse(result.Tokens[^1].Value);
                if (value is null)
                {
                    result.AddError(error(result.Tokens[^1].Value));
                }

                return value;
            },
        };

    /// <summary>Makes the option reject numbers below 1 or above <paramref name="most"/>.</summary>
    public static Option UpTo(this Option option, int most)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && int.TryParse(token.Value, out var number) && (number < 1 || number > most))
            {
                result.AddError($"{option.Name}: expected a number from 1 to {most}");
            }
        });
        return option;
    }
}
