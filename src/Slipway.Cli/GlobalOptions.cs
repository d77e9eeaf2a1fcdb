using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;

namespace Slipway.Cli;

/// <summary>
/// Options of every command. To add one: declare it here, add it to <see cref="All"/>, and give
/// <see cref="GlobalSettings"/> the value.
/// </summary>
public sealed class GlobalOptions
{
    public const string DefaultFile = "cluster.yaml";

    internal const string StateVariable = "SLIPWAY_STATE_DIR";

    public Option<string?> File { get; } =
        new("--file", "-f")
        {
            Description = $"the spec that describes the cluster, or - for standard input (default {DefaultFile})",
            HelpName = "cluster.yaml",
            CompletionSources = { FileCompletions.Source(".yaml", ".yml") },
        };

    public Option<OutputFormat> Output { get; } = Choice.Option<OutputFormat>("--output", ["-o"], "output format of the result");

    public Option<ProgressMode> Progress { get; } = Choice.Option<ProgressMode>("--progress", [], "how to show progress");

    public Option<bool> NoColor { get; } = new("--no-color") { Description = "disable colors (same as setting NO_COLOR)" };

    public Option<string?> StateFolder { get; } =
        new("--state-dir")
        {
            Description = "state directory, which stores journals and logs (default $SLIPWAY_STATE_DIR, or .slipway next to the spec)",
            HelpName = "directory",
            CompletionSources = { FileCompletions.Folders },
        };

    public Option<TimeSpan?> RequestTimeout { get; } =
        DurationOption.Named(
            "--request-timeout",
            $"timeout for one request to a node or to Kubernetes (default ${RequestTimeoutSetting.Variable}, or 10s for most requests)",
            RequestTimeoutSetting.Min,
            RequestTimeoutSetting.Max
        );

    public Option<string[]> Endpoints { get; } =
        new("--endpoints", "-e")
        {
            Description =
                "Talos API endpoints that proxy requests to the nodes (default: the control planes, or the talosconfig's endpoints)",
            HelpName = "host:port,…",
        };

    public Option<bool> Verbose { get; } =
        new("--verbose", "-v") { Description = "show the details that a terminal omits, and stack traces of unexpected errors" };

    public Option<bool> Yes { get; } =
        new("--yes", "-y") { Description = "apply the plan without asking for approval; the plan is still printed" };

    public IEnumerable<Option> All => [File, Output, Progress, NoColor, StateFolder, RequestTimeout, Endpoints, Verbose, Yes];

    public void AddTo(Command root)
    {
        foreach (var option in All)
        {
            option.Recursive = true;
            root.Options.Add(option);
        }
    }
}
