using System.ComponentModel;
using static Slipway.Core.Validators.PodFinding;

namespace Slipway.Core.Validators;

/// <summary>Checks whether a node's settings in the spec allow it to run a validator.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorFindings
{
    internal const string NoFiredancerManifest = "Slipway writes no manifest for Firedancer, which needs a config file of its own";

    internal const string FiredancerHint = "docs/reference/validators.md#firedancer explains what a pod of your own needs for it";

    /// <summary>Returns the findings about the node and, if the node can run a validator, the findings about the request.</summary>
    /// <param name="file">The file name that findings show for cluster.yaml.</param>
    public static IReadOnlyList<Diagnostic> Check(ClusterSpec spec, NodeSpec node, ValidatorRequest request, string file) =>
        [
            .. Check(FinalPod.Build(spec, node, request))
                .Select(finding => finding.ToDiagnostic(finding.Option?.Written ?? (finding.Key == "image" ? request.Image : file)))
                .Distinct(),
        ];

    /// <param name="file">The file name that findings show for cluster.yaml.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, NodeSpec node, string file) =>
        CheckNode(spec, node, PolicySpec.MinGossipPorts).Select(finding => finding.ToDiagnostic(file));

    /// <summary>Runs the checks that apply to every validator pod, whether or not the spec declares the validator.</summary>
    internal static IReadOnlyList<PodFinding> Check(FinalPod pod)
    {
        var ofNode = CheckNode(pod.Spec, pod.Node, pod.Request.LeastPorts).ToList();
        return ofNode.Exists(finding => finding.Severity == Severity.Error)
            ? ofNode
            :
            [
                .. ofNode,
                .. CheckDefaults(pod),
                .. BuildFindings.CheckImage(pod),
                .. AgaveVersions.Check(pod.Request),
                .. new ArgumentFindings(pod).Find(),
                .. BuildFindings.CheckRequired(pod),
            ];
    }

    private static IEnumerable<PodFinding> CheckDefaults(FinalPod pod)
    {
        var arguments = pod.Arguments;
        var request = pod.Request;
        if (arguments.UsesXdp && request.HasPoh && pod.OwnCpus == 1)
        {
            yield return Error(
                $"nodes.{pod.Node.Name}",
                $"the validator of {pod.Node.Name} gets one CPU, and XDP needs one apart from that of PoH",
                "at least 3 CPUs in cpus.workload, or client: agave"
            ) with
            {
                Severity = ValidatorPod.OwnCpus(pod.Node) == 1 ? Severity.Error : Severity.Warning,
            };
        }

        if (arguments.UsesXdp && !request.IsAtLeast(2, 3))
        {
            yield return Error("image", $"Agave {request.Version} has no XDP", "Agave 2.3 or newer, or client: agave");
        }

        if (pod.Spec.Policies is { Enabled: true, Audit: false } && !arguments.IsRpcGuarded && !pod.Has(AgaveOption.RpcAddress))
        {
            yield return Warning(
                "arguments",
                "the RPC listens on 127.0.0.1 alone: without Talos' firewall, audit mode would open it to anyone",
                "a spec without policies.hostFirewall: false",
                $"to take that risk, add {AgaveOption.RpcAddress} {AgaveArguments.AnyAddress} to the arguments"
            );
        }

        if (!pod.Spec.Policies.Gossip.Without(arguments.RpcPorts).Any())
        {
            yield return Warning("policies.gossip", "gossip has no port outside policies.rpc", "two separate ranges") with
            {
                IsOfCluster = true,
            };
        }
    }

    private static IEnumerable<PodFinding> CheckNode(ClusterSpec spec, NodeSpec node, int leastPorts)
    {
        if (node.Role != NodeRole.Worker || node.Client is ValidatorClient.None or ValidatorClient.Firedancer)
        {
            var (problem, advice) = ExplainWrongProfile(spec, node);
            yield return Finding(
                Severity.Error,
                "profile",
                problem,
                "a worker whose profile has the client agave, agave-xdp or rpc",
                advice
            );
            yield break;
        }

        if (!node.Disks.ContainsKey(ValidatorVolumes.Ledger))
        {
            yield return Finding(
                Severity.Error,
                "disks.ledger",
                $"{node.Name} has no data disk for the ledger",
                "ledger: {serial: …} under 'disks' of the node",
                $"'slipway init' proposes them after '#disks:'; 'talosctl -n {node.Address} get disks' lists those of a running node"
            );
        }
        else if (!node.Disks.ContainsKey(ValidatorVolumes.Accounts))
        {
            yield return Finding(
                Severity.Warning,
                "disks.accounts",
                $"ledger and accounts of {node.Name} share a disk, which slows the validator down",
                "a data disk of its own for accounts",
                null
            );
        }

        if (node.Layout?.Cpus is null)
        {
            yield return Finding(
                Severity.Warning,
                "profile",
                $"the profile of {node.Name} has no 'cpus', so the validator shares its CPUs with everything else on the node",
                "cpus.workload",
                "'slipway init' proposes a profile"
            );
        }

        var ports = spec.Policies.Gossip;
        if (ports.Count < leastPorts)
        {
            yield return Error(
                "policies.gossip",
                $"Agave does not start with the {ports.Count} ports {ports.First}-{ports.Last}",
                $"at least {leastPorts} ports, such as {ports.First}-{ports.First + 30}",
                "then run 'slipway up', so that the policies open them"
            ) with
            {
                IsOfCluster = true,
            };
        }

        PodFinding Finding(Severity severity, string path, string message, string expected, string? hint) =>
            Error($"nodes.{node.Name}.{path}", message, expected, hint) with
            {
                Severity = severity,
                IsOfCluster = true,
            };
    }

    private static (string Message, string? Hint) ExplainWrongProfile(ClusterSpec spec, NodeSpec node)
    {
        if (node.Client == ValidatorClient.Firedancer)
        {
            return (NoFiredancerManifest, FiredancerHint);
        }

        var hint =
            node.Role == NodeRole.Worker
                ? $"give {node.Name} 'profile: {ValidatorNodes.SuggestProfile(spec)}', and run 'slipway up'"
                : null;
        return ($"{node.Name} is not for a validator", hint);
    }
}
