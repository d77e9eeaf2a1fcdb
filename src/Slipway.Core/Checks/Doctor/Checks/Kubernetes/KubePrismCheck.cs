using System.Globalization;

namespace Slipway.Core.Doctor.Checks.Kubernetes;

/// <summary>KubePrism leads to the Kubernetes API.</summary>
internal sealed class KubePrismCheck : NodeCheck
{
    public override string Id => "kubernetes.kubeprism";

    public override string Why => "Cilium's agent and kubelet use it to reach the Kubernetes API when a control plane fails";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Intent.KubePrismPort is not { } port)
        {
            yield return NotApplicable("disabled in the machine config");
            yield break;
        }

        var wanted = string.Create(CultureInfo.InvariantCulture, $"healthy, on port {port}");
        yield return subject.Detail.KubePrism is { } seen
            ? Result(
                seen.Healthy && seen.Host.EndsWith(string.Create(CultureInfo.InvariantCulture, $":{port}"), StringComparison.Ordinal),
                wanted,
                $"{(seen.Healthy ? "healthy" : "not healthy")}, on {seen.Host}",
                "no API server answers: check kube-apiserver on the control planes, and the network to them"
            )
            : Fail(wanted, "not running", "search for 'KubePrism' in 'talosctl logs controller-runtime'");
    }
}
