using Slipway.Cli.Commands;
using Slipway.Cli.Input;

namespace Slipway.Cli;

/// <summary>The timeout for one request, from <c>--request-timeout</c> or its environment variable.</summary>
internal static class RequestTimeoutSetting
{
    public const string Variable = "SLIPWAY_REQUEST_TIMEOUT";

    public static readonly TimeSpan Min = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Max = TimeSpan.FromHours(1);

    /// <returns>Null when neither is set.</returns>
    public static TimeSpan? Read(CommandContext context)
    {
        if (context.Settings.RequestTimeout is { } given)
        {
            return given;
        }

        if (context.Environment.Variable(Variable) is not { Length: > 0 } text)
        {
            return null;
        }

        if (DurationOption.Parse(text) is not { } time || time < Min || time > Max)
        {
            throw TextFiles.Bad(Variable, "not a duration from 1s to 1h", "for example 30s or 2m");
        }

        return time;
    }
}
