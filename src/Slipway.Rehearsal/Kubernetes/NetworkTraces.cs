namespace Slipway.Rehearsal.Kubernetes;

/// <summary>
/// What flannel and kube-proxy leave in a machine's kernel: a link, NAT rules and a pod network. Deleting their pods removes none of it;
/// only a reboot does. The simulated Kubernetes writes these fields, and the simulated machine reads them under another lock.
/// </summary>
internal sealed class NetworkTraces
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
