using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Cli.Serving;
using Slipway.MachineConfig;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>The daemon's fencing script and webhook options. Both are validated at startup, long before they are needed.</summary>
internal sealed class FailoverOptions
{
    public ProgramOptions Fence { get; } =
        new(
            new("--fence-command")
            {
                Description = "fencing script that powers off a machine during a failover; its arguments are the node's name and address",
                HelpName = "program",
            },
            DurationOption.Named(
                "--fence-timeout",
                "time after which the fencing script is killed and counts as failed (default 60s)",
                TimeSpan.FromSeconds(1),
                TimeSpan.FromMinutes(10)
            )
        );

    public Option<string?> WebhookFile { get; } =
        new("--webhook-file")
        {
            Description =
                $"file that contains the URL of a Slack or Discord webhook for validator notifications (default: ${Webhook.Variable})",
            HelpName = "file",
        };

    public FenceCommand? ReadFence(CommandContext context) =>
        Fence.ReadPath(context) is { } path
            ? new(path, Fence.ReadTimeout(context) ?? TimeSpan.FromMinutes(1), context.Environment.Time)
            : null;

    public async Task<Sensitive?> ReadWebhookAsync(CommandContext context, CancellationToken cancellationToken) =>
        context.Get(WebhookFile) switch
        {
            null => context.Environment.Variable(Webhook.Variable) is { Length: > 0 } text ? ParseUrl(Webhook.Variable, text) : null,

            // Reject a URL here, because the "file not found" error would print it, and a webhook URL is a secret.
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
