using System.Net;
using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slipway.MachineConfig;

namespace Slipway.Cli.Serving;

/// <summary>Posts messages in order from a background queue, so that an unreachable receiver delays nothing else.</summary>
/// <param name="url">The secret webhook URL. Errors and responses may quote it, so only their codes are logged.</param>
internal sealed partial class Webhook(Sensitive url, TimeProvider time, ILogger<Webhook> log) : BackgroundService
{
    public const string Variable = "SLIPWAY_WEBHOOK_URL";

    public const int MaxWaiting = 32;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_lastChance = TimeSpan.FromSeconds(2);

    private static readonly int[] s_retrySeconds = [2, 10, 30, 60];

    private readonly Channel<string> _queue = Channel.CreateBounded<string>(
        new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest },
        _ => LogLost(log, "too many messages are queued")
    );

    public void Post(string body) => _queue.Writer.TryWrite(body);

    /// <summary>Gives queued messages a short time to be sent, then stops.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _queue.Writer.TryComplete();
        var sending = ExecuteTask ?? Task.CompletedTask;
        await sending.WaitAsync(s_lastChance, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Do not follow redirects, which would turn the POST into a GET that succeeds without delivering anything.
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = s_timeout };
        http.DefaultRequestHeaders.Add("User-Agent", "slipway");
        await foreach (var body in _queue.Reader.ReadAllAsync(stoppingToken))
        {
            var failure = await SendAsync(http, body, stoppingToken);
            for (var retry = 0; failure is { IsTransient: true } && retry < s_retrySeconds.Length; retry++)
            {
                await Task.Delay(TimeSpan.FromSeconds(s_retrySeconds[retry]), time, stoppingToken);
                failure = await SendAsync(http, body, stoppingToken);
            }

            if (failure is not null)
            {
                LogLost(log, failure.Reason);
            }
        }
    }

    private async Task<Failure?> SendAsync(HttpClient http, string body, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url.Reveal());
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var isTransient = answer.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
            return answer.IsSuccessStatusCode ? null : new($"it responded with status {(int)answer.StatusCode}", isTransient);
        }
#pragma warning disable CA1031 // An unhandled exception in a hosted service would stop the daemon.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            var cause = error is HttpRequestException failed ? $" ({failed.HttpRequestError})" : "";
            return new($"it did not respond{cause}", IsTransient: true);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "the webhook did not get a message: {Problem}; check its URL and its receiver")]
    private static partial void LogLost(ILogger log, string problem);

    private sealed record Failure(string Reason, bool IsTransient);
}
