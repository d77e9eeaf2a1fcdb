namespace Slipway.Kubernetes;

/// <summary>How long a call to the Kubernetes API may take, connection included.</summary>
internal static class KubernetesDeadlines
{
    public static readonly TimeSpan Connect = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan Ready = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan Read = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The idle time after which a watch connection is pinged. The connection is closed if no reply arrives within <see cref="Ping"/>.
    /// </summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan Ping = TimeSpan.FromSeconds(15);

    /// <summary>The timeout for a write. It is long, because an admission webhook alone may take up to 30 seconds.</summary>
    public static readonly TimeSpan Write = TimeSpan.FromSeconds(40);
}
