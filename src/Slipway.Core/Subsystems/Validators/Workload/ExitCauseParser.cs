using System.Text.RegularExpressions;

namespace Slipway.Core.Validators;

/// <summary>Extracts the cause of a container's exit from the end of its log.</summary>
internal static partial class ExitCauseParser
{
    /// <returns>The cause that Agave logged, or else the last line outside a backtrace; empty if there is none.</returns>
    public static string FindCause(string log) =>
        FindNamedCause(log) ?? log.Split('\n').LastOrDefault(line => !string.IsNullOrWhiteSpace(line) && !Backtrace().IsMatch(line), "");

    /// <returns>Null if the log contains none of Agave's known fatal messages.</returns>
    public static string? FindNamedCause(string log) =>
        NamedCause().Match(log) is { Success: true } named
            ? string.Join(' ', named.Value.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            : null;

    /// <summary>
    /// Matches Agave's fatal messages. A match can span lines, because Rust prints the text of a panic on the next line, and the causes of
    /// an error in a block below it.
    /// </summary>
    [GeneratedRegex(
        @"(Failed to start validator|Validator command failed): .*(\n\nCaused by:(\n +.+)+)?|panicked at (.*:\n)?.*"
            + "|(duplicate running instances|memory allocation of |Unable to (save|create saved) tower).*"
            + "|Event loop exited: (VotingError|SetIdentityError).*"
    )]
    private static partial Regex NamedCause();

    [GeneratedRegex(@"^( +[0-9]+: | +at |[Ss]tack backtrace:|note: .*RUST_BACKTRACE)")]
    private static partial Regex Backtrace();
}
