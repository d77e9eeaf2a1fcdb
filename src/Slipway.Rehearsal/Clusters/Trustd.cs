using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// The trustd services of a cluster's control planes. They sign the certificate that a worker's Talos API needs. Guarded by the
/// simulation's lock.
/// </summary>
internal sealed class Trustd(SimulationState world, VirtualIps virtualIps)
{
    private readonly HashSet<RehearsedNode> _controlPlanes = [];
    private readonly List<Action> _requests = [];

    public void Start(RehearsedNode node)
    {
        _controlPlanes.Add(node);
        RetryRequests();
    }

    public void Stop(RehearsedNode node) => _controlPlanes.Remove(node);

    public void RequestCertificate(Action onSigned)
    {
        if (_controlPlanes.Any(CanSign))
        {
            onSigned();
        }
        else
        {
            _requests.Add(onSigned);
        }
    }

    public void RetryRequests()
    {
        if (!_controlPlanes.Any(CanSign))
        {
            return;
        }

        foreach (var onSigned in _requests)
        {
            world.Clock.CreateTimer(_ => onSigned(), null, TimeSpan.FromSeconds(2), Timeout.InfiniteTimeSpan);
        }

        _requests.Clear();
    }

    /// <summary>
    /// True if this node's trustd is running and workers can find it. trustd starts only with a synchronized clock (Talos:
    /// services/trustd.go). Workers find it through discovery or at the cluster endpoint (controllers/secrets/api.go).
    /// </summary>
    private bool CanSign(RehearsedNode node) =>
        !node.IsNtpBlocked && (node.Active?.HasDiscovery == true || !virtualIps.IsEndpointUnassigned(node));
}
