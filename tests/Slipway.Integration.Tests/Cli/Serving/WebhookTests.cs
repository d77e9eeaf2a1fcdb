using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Failover;
using Slipway.Core.Failures;
using Slipway.MachineConfig;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class WebhookTests
{
    private readonly RecordedLog<Webhook> _log = new();
    private readonly string _secret = $"{Guid.NewGuid():N}";

    [Fact]
    public void Text_stays_text_for_Slack_and_for_Discord()
    {
        var body = JsonNode.Parse(
            WebhookBody.Write("one", News("<!channel> & @everyone\n``` *b*") with { Command = AdvisedCommand.Status }, new())
        )!;

        Assert.Equal("Cluster one: &lt;!channel&gt; &amp; @everyone ``` *b*\nslipway status", (string?)body["text"]);
        Assert.False((bool)body["mrkdwn"]!);
        Assert.Equal("```\nCluster one: <!channel> & @everyone ''' *b*\n```\n```\nslipway status\n```", (string?)body["content"]);
        Assert.Empty(body["allowed_mentions"]!["parse"]!.AsArray());
    }

    [Fact]
    public void A_long_message_fits_Discord_and_keeps_its_warning_and_its_command()
    {
        var command = AdvisedCommand.Switch(new string('v', 63), new string('w', 253), switchedOff: true);
        var news = News(string.Concat(Enumerable.Repeat("\U0001F525", 3000)) + "Switch it off, then run:") with { Command = command };

        var content = (string)JsonNode.Parse(WebhookBody.Write("one", news, new()))!["content"]!;

        Assert.InRange(content.Length, 0, 2000);
        Assert.EndsWith($"Switch it off, then run:\n```\n```\n{command}\n```", content, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(204, 1, 0)]
    [InlineData(302, 1, 1)]
    [InlineData(404, 1, 1)]
    [InlineData(429, 5, 1)]
    [InlineData(503, 5, 1)]
    public async Task Only_a_passing_failure_is_retried_and_the_log_never_has_the_URL(int status, int calls, int lines)
    {
        var bodies = await DeliverAsync(status, webhook => webhook.Post("{}"));

        Assert.Equal((calls, lines), (bodies.Count, _log.Lines.Count));
        Assert.All(_log.Lines, line => Assert.DoesNotContain(_secret, line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_full_queue_loses_its_oldest_message()
    {
        var posted = Enumerable.Range(0, Webhook.MaxWaiting).Select(number => $"{number}").ToList();

        Assert.Equal(posted.Skip(1), await DeliverAsync(200, webhook => posted.ForEach(webhook.Post)));
        Assert.Contains("too many messages are queued", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Commands_name_the_spec_of_the_daemon()
    {
        var news = News("See 'slipway plan', then run:") with { Command = AdvisedCommand.Up };

        var body = JsonNode.Parse(WebhookBody.Write("one", news, new() { SpecFile = "testnet.yaml" }))!;

        Assert.Equal("Cluster one: See 'slipway plan -f testnet.yaml', then run:\nslipway up -f testnet.yaml", $"{body["text"]}");
    }

    [Fact]
    public async Task A_message_has_no_secret()
    {
        var redactor = new Redactor();
        redactor.Register(new Sensitive(_secret));

        var bodies = await DeliverAsync(200, webhook =>
            new ValidatorEventPublisher(
                webhook,
                new DriftMetrics().Failovers,
                redactor,
                new(),
                NullLogger<ValidatorEventPublisher>.Instance
            ).Send("one", News(_secret))
        );

        Assert.Equal(WebhookBody.Write("one", News(Sensitive.Mask), new()), Assert.Single(bodies));
    }

    private static ValidatorNotification News(string text) => new(ValidatorNotificationKind.NeedsPerson, "main", text);

    /// <summary>This method posts one more message, and returns all calls that came before it.</summary>
    private async Task<List<string>> DeliverAsync(int status, Action<Webhook> post)
    {
        var cancel = TestContext.Current.CancellationToken;
        var (bodies, ended) = (new List<string>(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var receiver = new LoopbackServer(async call =>
        {
            using var reader = new StreamReader(call.Request.InputStream);
            var body = await reader.ReadToEndAsync(cancel);
            if (body == "end")
            {
                ended.TrySetResult();
                return;
            }

            bodies.Add(body);
            (call.Response.StatusCode, call.Response.RedirectLocation) = (status, $"{call.Request.Url}");
        });
        using var webhook = new Webhook(new($"{receiver.Address}{_secret}"), new ScaledTime(10_000), _log);
        post(webhook);
        webhook.Post("end");
        await webhook.StartAsync(cancel);
        await ended.Task.WaitAsync(cancel);
        await webhook.StopAsync(cancel);
        return bodies;
    }
}
