namespace Slipway.Core.Doctor.Checks.Kubernetes;

/// <summary>The node bears its labels in Kubernetes.</summary>
internal sealed class LabelsCheck : NodeCheck
{
    public override string Id => "kubernetes.label";

    public override string Why =>
        "pods and policies for validators select nodes by label; without it Cilium's policies do not protect the node";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Intent.Labels.Count == 0 || subject.Detail.KubernetesLabels is not { } live)
        {
            yield return NotApplicable(
                subject.Intent.Labels.Count == 0 ? "the machine config has no labels" : "the node has no Node object yet"
            );
            yield break;
        }

        foreach (var (key, value) in subject.Intent.Labels)
        {
            var there = live.TryGetValue(key, out var got);
            yield return Result(
                there && got == value,
                value.Length == 0 ? "there" : value,
                there ? got! : "missing",
                $"Talos sets it again by itself; to set it now: 'kubectl label node {subject.Node.Name} {key}={value}'; the "
                    + $"Kubernetes audit log shows who removed it",
                key
            );
        }
    }
}
