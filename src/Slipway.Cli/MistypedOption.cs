using System.CommandLine;
using System.CommandLine.Parsing;

namespace Slipway.Cli;

/// <summary>
/// Detects an unknown option that the parser consumed as the value of an argument or of the preceding option. Otherwise <c>talosconfig
/// --renw</c> would write a file with that name.
/// </summary>
internal static class MistypedOption
{
    /// <summary>Returns the first unknown option, or null. Ignores <c>-</c> (standard input) and everything after <c>--</c>.</summary>
    public static string? Find(ParseResult parsed)
    {
        // Skip 'rehearse', whose options are parsed by the rehearsal program.
        return parsed.CommandResult.Command.TreatUnmatchedTokensAsErrors
            ? parsed
                .Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
                .FirstOrDefault(token => token.Type == TokenType.Argument && IsOption(token))
                ?.Value
            : null;

        // Treat a single-dash word as an option only if it was parsed as an argument. As an option's value it can be valid, such as the
        // kernel argument -quiet, which removes 'quiet' in a schematic.
        bool IsOption(Token token) =>
            token.Value.StartsWith("--", StringComparison.Ordinal)
            || (token.Value.Length > 1 && token.Value[0] == '-' && parsed.CommandResult.Tokens.Contains(token));
    }
}
