using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>
/// Detects that a command is connected to a simulated cluster, whose nodes and Kubernetes API add a header to every response. The state is
/// stored in an AsyncLocal, so that every connection and output of the command can reach it.
/// </summary>
/// <remarks>
/// Any server can send the header, so it may affect only how a result is worded and stored, never what is done to a cluster.
/// </remarks>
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

    /// <summary>True once a simulated server has responded to the running command.</summary>
    public static bool IsSimulated => s_current.Value is { _seen: 1 };

    /// <summary>Starts watching for simulated responses. The watch lasts until the calling asynchronous method ends.</summary>
    /// <param name="onFirst">Called once, before the first simulated response is read.</param>
    public static void Start(Action onFirst) => s_current.Value = new SimulationWatch(onFirst);

    /// <summary>
    /// Sends the path of the command's spec to simulated machines on loopback addresses. They cannot inspect an installer image, so they
    /// derive its contents from the spec.
    /// </summary>
    internal static void ShareSpec(string path) => s_current.Value?._specPath = path;

    /// <summary>Returns a handler that reports simulated responses to the running command's watch.</summary>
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
