using Microsoft.Extensions.Logging;
using Prometheus;
using Slipway.Cli.Output;
using Slipway.Core.Failover;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Spec;

namespace Slipway.Cli.Serving;

/// <summary>Publishes validator events to the log, the metrics and the webhook, with secrets redacted.</summary>
internal sealed partial class ValidatorEventPublisher(
    Webhook? webhook,
    Counter failovers,
    Redactor redactor,
    CommandPrinter commands,
    ILogger<ValidatorEventPublisher> log
) : IReporter
{
    public void NoteWatch(ValidatorSpec validator)
    {
        // Publish the counter at zero, or Prometheus would not see the first failover as an increase.
        failovers.WithLabels(validator.Name).Publish();
        var mode = validator.Failover.ToString().ToLowerInvariant();
        Log(
            LogLevel.Information,
            $"watching the votes of {validator.Name}; failover: {mode}; webhook: {(webhook is null ? "none" : "set")}"
        );
    }

    public void Note(ValidatorNotification news)
    {
        if (news.Kind == ValidatorNotificationKind.FailedOver)
        {
            failovers.WithLabels(news.Validator).Inc();
        }

        var level = news.Kind switch
        {
            ValidatorNotificationKind.NeedsPerson => LogLevel.Error,
            ValidatorNotificationKind.ResumedVoting or ValidatorNotificationKind.Mended or ValidatorNotificationKind.WellAgain =>
                LogLevel.Information,
            _ => LogLevel.Warning,
        };
        Log(level, $"{news.Text} {commands.CompleteLine($"{news.Command}")}".TrimEnd());
    }

    public void Send(string cluster, ValidatorNotification news)
    {
        var name = SimulationWatch.IsSimulated ? $"{cluster} (simulated)" : cluster;
        webhook?.Post(WebhookBody.Write(name, news with { Text = redactor.Redact(news.Text) }, commands));
    }

    public void Warn(string text) => Log(LogLevel.Warning, text);

    public void Report(RunEvent runEvent)
    {
        if (runEvent is Notice notice)
        {
            Log(notice.IsWarning ? LogLevel.Warning : LogLevel.Information, $"during a failover: {notice.Message}");
        }
    }

    private void Log(LogLevel level, string text)
    {
        var redacted = redactor.Redact(text);
        LogNews(level, redacted);
    }

    [LoggerMessage(Message = "{News}")]
    private partial void LogNews(LogLevel level, string news);
}
