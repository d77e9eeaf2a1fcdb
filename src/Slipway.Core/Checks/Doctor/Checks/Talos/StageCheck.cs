using Slipway.Core.Observing;

namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>The stage and readiness that Talos reports.</summary>
internal sealed class StageCheck : NodeCheck
{
    public override string Id => "node.ready";

    public override string Why => "Talos reports here what it is waiting for";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var seen = subject.Seen;
        var got =
            seen.Unmet.Count > 0
                ? $"{seen.Stage.ToString().ToLowerInvariant()}, waiting for "
                    + $"{string.Join(", ", seen.Unmet.Select(unmet => $"{unmet.Name} ({unmet.Reason})"))}"
                : $"{seen.Stage.ToString().ToLowerInvariant()}{(seen.Ready ? ", ready" : "")}";
        yield return Result(
            seen is { Stage: NodeStage.Running, Ready: true },
            "running, ready",
            got,
            seen.Unmet is [{ Name: "nodeReady" }]
                ? $"check 'kubectl get node {subject.Node.Name}'; if there is none, 'slipway up' or "
                    + $"'slipway service {subject.Node.Name} --restart kubelet' registers it again"
                : $"check 'talosctl -n {subject.Node.Address} dmesg' and the services below"
        );
    }
}
