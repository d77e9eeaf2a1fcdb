using System.CommandLine;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;

namespace Slipway.Cli;

/// <summary>Values of the global options, including those from environment variables.</summary>
public sealed record GlobalSettings
{
    /// <summary>The path as the user wrote it, for messages; null when not given.</summary>
    public string? File { get; init; }

    public OutputFormat Format { get; init; } = OutputFormat.Table;

    public ProgressMode Progress { get; init; } = ProgressMode.Auto;

    public bool Color { get; init; } = true;

    /// <summary>The state directory from --state-dir or SLIPWAY_STATE_DIR; null when neither is set.</summary>
    public string? StateFolder { get; init; }

    /// <summary>The value of --request-timeout only. <see cref="RequestTimeoutSetting"/> also reads the environment variable.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>The values of --endpoints as typed. Each may be a comma-separated list.</summary>
    public IReadOnlyList<string> Endpoints { get; init; } = [];

    public bool Verbose { get; init; }

    public bool Yes { get; init; }

    public static GlobalSettings From(ParseResult parsed, GlobalOptions options, CliEnvironment environment) =>
        new()
        {
            File = parsed.GetValue(options.File),
            Format = parsed.GetValue(options.Output),
            Progress = parsed.GetValue(options.Progress),
            Color = Colored(parsed, options, environment),
            StateFolder = parsed.GetValue(options.StateFolder) ?? NotEmpty(environment.Variable(GlobalOptions.StateVariable)),
            RequestTimeout = parsed.GetValue(options.RequestTimeout),
            Endpoints = parsed.GetValue(options.Endpoints) ?? [],
            Verbose = parsed.GetValue(options.Verbose),
            Yes = parsed.GetValue(options.Yes),
        };

    /// <summary>Guesses the output settings when the command line does not parse, to print the error.</summary>
    public static GlobalSettings FromBroken(IReadOnlyList<string> args, CliEnvironment environment)
    {
        var joined = string.Join(' ', args)
            .Replace("--output", "-o", StringComparison.Ordinal)
            .Replace("-o=", "-o ", StringComparison.Ordinal);
        return new GlobalSettings
        {
            Format =
                joined.Contains("-o json", StringComparison.Ordinal) ? OutputFormat.Json
                : joined.Contains("-o yaml", StringComparison.Ordinal) ? OutputFormat.Yaml
                : OutputFormat.Table,
            Color = !args.Contains("--no-color") && NotEmpty(environment.Variable("NO_COLOR")) is null,
        };
    }

    // Per https://no-color.org, any non-empty value disables color.
    private static bool Colored(ParseResult parsed, GlobalOptions options, CliEnvironment environment) =>
        !parsed.GetValue(options.NoColor) && NotEmpty(environment.Variable("NO_COLOR")) is null;

    private static string? NotEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
