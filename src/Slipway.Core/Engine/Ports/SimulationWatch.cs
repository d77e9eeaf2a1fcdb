using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>
/// Notices that a command talks to a simulated cluster. Simulated nodes and their Kubernetes API say so in a header of every answer.
/// The watch follows the command's asynchronous flow, so that no connection and no output can be left out by mistake.
/// </summary>
/// <remarks>Any server can send the header: it may change how a result is worded and filed, never what is done to a cluster.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SimulationWatch
{
    /// <summary>Name of the HTTP header; its value does not matter.</summary>
    public const string Header = "slipway-simulated";

    /// <summary>Name of the request header with the URL-encoded path of the command's spec.</summary>
    internal const string SpecHeader = "slipway-spec";

    private static readonly AsyncLocal<SimulationWatch?> s_current = new();

    private readonly Action _onFirst;
    private int _seen;
    private string? _specPath;

    private SimulationWatch(Action onFirst) => _onFirst = onFirst;

    /// <summary>True once a simulated server has answered the running command.</summary>
    public static bool IsSimulated => s_current.Value is { _seen: 1 };

    /// <summary>Watches until the calling asynchronous method ends.</summary>
    /// <param name="onFirst">Called once, before the first simulated answer is read.</param>
    public static void Start(Action onFirst) => s_current.Value = new SimulationWatch(onFirst);

    /// <summary>
    /// Names the command's spec to simulated machines on loopback addresses. They cannot look into an installer image, so they read its
    /// contents from that file.
    /// </summary>
    internal static void ShareSpec(string path) => s_current.Value?._specPath = path;

    /// <summary>Returns a handler that reports simulated answers to the running command's watch.</summary>
    public static HttpMessageHandler Wrap(HttpMessageHandler handler) =>
        s_current.Value is { } watch ? new Reader(watch, handler) : handler;

    private sealed class Reader(SimulationWatch watch, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (watch is { _seen: 1, _specPath: { } path } && request.RequestUri is { IsLoopback: true })
            {
                request.Headers.Add(SpecHeader, Uri.EscapeDataString(path));
            }

            var response = await base.SendAsync(request, cancellationToken);
            if (response.Headers.Contains(Header) && Interlocked.Exchange(ref watch._seen, 1) == 0)
            {
                watch._onFirst();
            }

            return response;
        }
    }
}
