using System.Text.Json.Nodes;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Spectre.Console;

namespace Slipway.Rehearsal.Commands;

/// <summary>
/// The results that 'rehearse --verify' gathers after the run: the 'verify' report, the validators and Jupiter's workloads.
/// </summary>
internal sealed record RehearsalVerification(
    EvidenceReport Evidence,
    IReadOnlyList<ValidatorReport> Validators,
    IReadOnlyList<Workload> Jupiter
)
{
    /// <summary>The validators' nodes, grouped by the NIC driver and MTU that they report.</summary>
    private IReadOnlyList<IGrouping<string, string>> Nics { get; init; } = [];

    /// <summary>
    /// Creates placeholder Secrets and other objects that validators wait for. A simulated validator starts with any content.
    /// </summary>
    public static IEnumerable<Manifest> CreateSources(ClusterSpec spec) =>
        [
            .. spec.Validators.Select(validator => ValidatorManifest.Namespace(validator.Namespace)),
            .. from validator in spec.Validators
            from node in spec.Nodes
            where validator.Nodes.Contains(node.Name)
            let pod = new StatefulSetView(ValidatorObjects.StatefulSet(spec, validator, node, ValidatorMemory.Default)).Template
            from reference in PodReference
                .List(pod.Spec, validator.Namespace)
                .Concat(PodReference.ListVariables(pod.Spec, validator.Namespace))
            group reference.Key by reference.Id into keys
            select MakeUp(keys.Key, keys.OfType<string>().Distinct()),
        ];

    public static async Task<RehearsalVerification> GatherAsync(RunContext run, CancellationToken cancellationToken) =>
        new(
            // Simulated pods never run the probe binary, and a plain build does not include it.
            await EvidenceGatherer.GatherAsync(run, _ => Task.FromResult<byte[]>([]), suite: null, cancellationToken),
            await ValidatorSurvey.AskAsync(run, run.Wanted.Spec.Nodes, cancellationToken),
            await run.Kubernetes.WorkloadsAsync(run.Wanted.Spec.Policies.JupiterNamespace, cancellationToken)
        )
        {
            Nics =
            [
                .. from node in ValidatorNodes.Find(run.Wanted.Spec)
                from link in run.Facts.Nodes.GetValueOrDefault(node.Name)?.Links ?? []
                where link is { IsPhysical: true, Up: true }
                group node.Name by $"{link.Driver} at MTU {link.Mtu}",
            ],
        };

    public void Write(IAnsiConsole console)
    {
        foreach (var nodes in Nics)
        {
            console.Line($"The NICs of {string.Join(", ", nodes.Distinct())}: {nodes.Key}");
        }

        foreach (var validator in Validators.Where(validator => validator.State != ValidatorState.Absent))
        {
            console.Line($"The {validator.Role ?? "validator"} on {validator.Node}: {validator.Detail}");
        }

        foreach (var workload in Jupiter)
        {
            console.Line($"The pods of {workload.Name}: {workload.Ready} of {workload.Desired} ready");
        }

        // The simulated cluster usually stops when this command exits, so do not suggest follow-up commands.
        EvidenceView.WriteEnd(console, Evidence with { NextSteps = new Dictionary<string, string>() });
    }

    private static Manifest MakeUp(ManifestId id, IEnumerable<string> keys)
    {
        var data = new JsonObject(
            keys.Select(key => KeyValuePair.Create(key, (JsonNode?)Convert.ToBase64String(Guid.NewGuid().ToByteArray())))
        );
        return PolicyJson.Object(id.ApiVersion, id.Kind, id.Namespace, id.Name, data.Count > 0 ? "data" : null, data);
    }
}
