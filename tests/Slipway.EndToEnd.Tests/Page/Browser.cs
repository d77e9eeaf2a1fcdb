using System.Diagnostics;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Page;

/// <summary>One tab of headless Chromium, driven by its DevTools protocol. It can reach loopback and nothing else.</summary>
public sealed class Browser : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _profile = new();
    private readonly ClientWebSocket _socket = new();
    private Process? _chromium;
    private string? _tab;
    private int _id;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        string[] arguments =
        [
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--no-proxy-server",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--disable-dev-shm-usage",
            "--hide-scrollbars",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*",
            "--remote-debugging-port=0",
            $"--user-data-dir={_profile.Path}",
            .. Environment.IsPrivilegedProcess ? ["--no-sandbox"] : Array.Empty<string>(),
        ];
        var program = Environment.GetEnvironmentVariable("SLIPWAY_CHROMIUM") ?? "chromium";
        _chromium = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        using var patience = Patience();
        var said = "";
        while (!said.Contains("ws://", StringComparison.Ordinal))
        {
            said = await _chromium.StandardError.ReadLineAsync(patience.Token) ?? throw new IOException($"Chromium ended: {said}");
        }

        _ = _chromium.StandardError.ReadToEndAsync(CancellationToken.None);
        _socket.Options.Proxy = null;
        await _socket.ConnectAsync(new Uri(said[said.IndexOf("ws://", StringComparison.Ordinal)..]), patience.Token);
        var target = await SendAsync("Target.createTarget", new { url = "about:blank" });
        var attached = await SendAsync("Target.attachToTarget", new { targetId = (string?)target["targetId"], flatten = true });
        _tab = (string?)attached["sessionId"];
        // A tab in the background would not renew its page.
        await SendAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });
    }

    internal async Task OpenAsync(string url)
    {
        using var patience = Patience();
        // A server that has just started may not listen yet.
        while ((await SendAsync("Page.navigate", new { url }))["errorText"] is not null)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), patience.Token);
        }

        await UntilAsync($"location.href == '{url}' && document.readyState == 'complete'");
    }

    internal async Task ShowAsAsync(int width, string scheme)
    {
        await SendAsync(
            "Emulation.setDeviceMetricsOverride",
            new
            {
                width,
                height = 780,
                deviceScaleFactor = 1,
                mobile = false,
            }
        );
        await SendAsync("Emulation.setEmulatedMedia", new { features = new[] { new { name = "prefers-color-scheme", value = scheme } } });
    }

    /// <summary>The value of a JavaScript expression, as text.</summary>
    internal async Task<string> AskAsync(string expression)
    {
        try
        {
            var answer = await SendAsync("Runtime.evaluate", new { expression = $"String({expression})" });
            return (string?)answer["result"]!["value"] ?? $"failed: {answer["result"]!["description"]}";
        }
        catch (IOException error)
        {
            // While one document replaces another.
            return $"failed: {error.Message}";
        }
    }

    internal Task<string> TextAsync(string selector) => AskAsync($"document.querySelector('{selector}')?.innerText");

    internal async Task UntilAsync(string condition)
    {
        using var patience = Patience();
        while (await AskAsync(condition) != "true")
        {
            if (patience.IsCancellationRequested)
            {
                Assert.Fail($"never true: {condition}; the page says: {await TextAsync("body")}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), Cancel);
        }
    }

    /// <summary>Saves a picture of the whole page beside the tests, in the folder "screenshots".</summary>
    internal async Task PhotographAsync(string name)
    {
        var picture = await SendAsync("Page.captureScreenshot", new { captureBeyondViewport = true });
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "screenshots")).FullName;
        await File.WriteAllBytesAsync(Path.Combine(folder, $"{name}.png"), Convert.FromBase64String((string)picture["data"]!), Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        if (_chromium is not null)
        {
            _chromium.Kill(entireProcessTree: true);
            await _chromium.WaitForExitAsync(CancellationToken.None);
        }

        Dispose();
    }

    public void Dispose()
    {
        _socket.Dispose();
        _chromium?.Dispose();
        try
        {
            _profile.Dispose();
        }
        catch (IOException)
        {
            // A killed child of Chromium may still have been writing.
        }
    }

    private static CancellationTokenSource Patience()
    {
        var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(SlipwayProcess.Patience);
        return patience;
    }

    private async Task<JsonNode> SendAsync(string method, object parameters)
    {
        using var patience = Patience();
        var request = new JsonObject
        {
            ["id"] = ++_id,
            ["method"] = method,
            ["params"] = JsonSerializer.SerializeToNode(parameters),
        };
        if (_tab is not null)
        {
            request["sessionId"] = _tab;
        }

        await _socket.SendAsync(Encoding.UTF8.GetBytes(request.ToJsonString()), WebSocketMessageType.Text, true, patience.Token);
        while (true)
        {
            await using var stream = WebSocketStream.CreateReadableMessageStream(_socket);
            using var whole = new MemoryStream();
            await stream.CopyToAsync(whole, patience.Token);
            var message = JsonNode.Parse(whole.ToArray())!;
            if ((int?)message["id"] == _id)
            {
                return message["result"] ?? throw new IOException($"{method}: {message["error"]}");
            }
        }
    }
}
