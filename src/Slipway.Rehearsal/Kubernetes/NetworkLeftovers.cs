namespace Slipway.Rehearsal.Kubernetes;

/// <summary>
/// Tracks the state that flannel and kube-proxy leave in a machine's kernel: a link, NAT rules and a pod network. Only a reboot removes it;
/// deleting their pods does not. The simulated Kubernetes writes these fields, and the simulated machine reads them under a different lock.
/// </summary>
internal sealed class NetworkLeftovers
{
    private volatile bool _hasFlannel;
    private volatile bool _hasKubeProxy;

    public bool HasFlannel => _hasFlannel;

    public bool HasKubeProxy => _hasKubeProxy;

    /// <param name="app">The label k8s-app of a pod that has started on the machine.</param>
    public void NoteStart(string? app)
    {
        _hasFlannel |= app == "flannel";
        _hasKubeProxy |= app == "kube-proxy";
    }

    public void Clear()
    {
        _hasFlannel = false;
        _hasKubeProxy = false;
    }
}
