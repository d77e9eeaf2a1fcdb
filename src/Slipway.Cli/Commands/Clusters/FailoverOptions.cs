using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Cli.Serving;
using Slipway.MachineConfig;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>These options give the daemon its fence and its webhook. Both are checked at the start, long before they are needed.</summary>
internal sealed class FailoverOptions
{
    public Option<string?> Fence { get; } =
        new("--fence-command")
        {
            Description = "fencing script that powers off a machine during a failover; its arguments are the node's name and address",
            HelpName = "program",
        };

    public Option<TimeSpan?> FenceTimeout { get; } =
        DurationOption.Named(
            "--fence-timeout",
            "time after which the fencing script is killed and counts as failed (default 60s)",
            TimeSpan.FromSeconds(1),
            TimeSpan.FromMinutes(10)
        );

    public Option<string?> WebhookFile { get; } =
        new("--webhook-file")
        {
            Description =
                $"file that contains the URL of a Slack or Discord webhook for validator notifications (default: ${Webhook.Variable})",
            HelpName = "file",
        };

    public FenceCommand? ReadFence(CommandContext context)
    {
        if (context.Get(Fence) is not { } program)
        {
            return null;
        }

        if (program.Length == 0 || !ProgramCheck.IsExecutable(context.FullPath(program)))
        {
            throw TextFiles.Bad(
                Fence.Name,
                "is not a file that this user can execute",
                "the path of a program, without arguments",
                "write the command into a script, and run 'chmod +x' on it"
            );
        }

        var path = context.FullPath(program);
        return new ProgramCheck(context.Environment.Variable("PATH")).FindProblem(path) is { } problem
            ? throw TextFiles.Bad(Fence.Name, $"cannot start: {path} {problem.Cause}", null, problem.Hint)
            : new(path, context.Get(FenceTimeout) ?? TimeSpan.FromMinutes(1), context.Environment.Time);
    }

    /// <summary>This method passes the fence on to a daemon in a pod.</summary>
    public IEnumerable<string> ListPodArguments(CommandContext context)
    {
        if (context.Get(Fence) is { } program)
        {
            yield return program.StartsWith('/') && !program.Any(char.IsWhiteSpace)
                ? $"{Fence.Name}={program}"
                : throw TextFiles.Bad(
                    Fence.Name,
                    "is not an absolute path",
                    "the path of a program in the image, such as /usr/local/bin/fence"
                );
        }

        if (context.Get(FenceTimeout) is { } timeout)
        {
            yield return $"{FenceTimeout.Name}={(int)timeout.TotalSeconds}s";
        }
    }

    public async Task<Sensitive?> ReadWebhookAsync(CommandContext context, CancellationToken cancellationToken) =>
        context.Get(WebhookFile) switch
        {
            null => context.Environment.Variable(Webhook.Variable) is { Length: > 0 } text ? ParseUrl(Webhook.Variable, text) : null,

            // The error about a missing file would quote a URL that was given in its place.
            var file when file.Length == 0 || file.Contains("://", StringComparison.Ordinal) => throw TextFiles.Bad(
                WebhookFile.Name,
                "is not a file name",
                $"a file with the URL, or the URL in {Webhook.Variable}"
            ),
            var file => ParseUrl(file, await TextFiles.ReadAsync(context, file, cancellationToken)),
        };

    private static Sensitive ParseUrl(string source, string text) =>
        !text.Trim().Any(char.IsWhiteSpace)
        && Uri.TryCreate(text.Trim(), UriKind.Absolute, out var url)
        && url is { Scheme: "https" or "http", UserInfo: "" }
            ? new(url.AbsoluteUri)
            : throw TextFiles.Bad(source, "does not contain a webhook URL", "one https:// or http:// URL without a user name");
}
