using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Fit;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class ValidateCommand()
    : SlipwayCommand(
        "validate",
        "Check the spec and all files that it references. Does not contact the cluster. Exits with code 3 if there are errors"
    )
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway validate -f cluster.yaml",
            "check the spec, config patches, base configs, Cilium values and network policies, and print each finding with its line number"
        ),
        new("cat cluster.yaml | slipway validate -f - -o json", "print the findings as JSON for an editor or a pipeline"),
    ];

    public override bool GivesAdvice => true;

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var request = await SpecInput.ReadAsync(context, cancellationToken);
        var read = SpecReader.ReadForValidation(request.File, request.Text);
        await using var session = ClusterSession.Open(context, request.ForCheck() with { Read = read, RejectsPlainKeys = true });
        var spec = session.Spec;
        var folder = ClusterFolder.Read(request.FullPath, spec, []);
        List<Diagnostic> ofFolder = [.. folder.Check(), .. folder.FindPlainCopies(session)];
        DiagnosticsView.Write(context.Output, ofFolder);
        List<Diagnostic> findings = [.. session.Warnings, .. ofFolder];
        var controlPlanes = spec.ControlPlanes.Count();
        var workers = spec.Workers.Count();
        var result = new Validation(request.File, true, spec.Name, controlPlanes, workers, findings);
        var nodes = $"{Count(controlPlanes, "control plane")}, {Count(workers, "worker")}";
        var warnings = findings.Count > 0 ? $", {Count(findings.Count, "warning")}" : "";
        context.Output.Write("Validation", result, $"{request.File}: valid: cluster {spec.Name}, {nodes}{warnings}");
        // This is only a hint, because an offline check cannot distinguish an unused address from a load balancer.
        var free = UnassignedEndpoint.Find(spec, new Dictionary<string, NodeObservation>());
        if (free?.FindLeaseHolder(spec) is { } holder)
        {
            context.Output.Hint($"the endpoint is only the maintenanceAddress of {holder.Name}: set it to {NodeEndpoints.Format(holder)}");
        }
        else if (free is { IsOnLink: true })
        {
            context.Output.Hint($"the endpoint needs a load balancer at {free.Address}, or 'virtualIP: {free.Address}' under 'network'");
        }

        // This is also only a hint, because the name may resolve directly to the control planes.
        if (spec is { Policies.HostFirewall: true, Endpoint.HostNameType: UriHostNameType.Dns })
        {
            context.Output.Hint(
                $"if {spec.Endpoint.Host} is a load balancer, Talos' firewall must admit it: network.operatorCIDRs needs the addresses "
                    + "that it connects from"
            );
        }

        return ExitCodes.Ok;
    }

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    internal sealed record Validation(
        string File,
        bool Valid,
        string Cluster,
        int ControlPlanes,
        int Workers,
        IReadOnlyList<Diagnostic> Findings
    );
}
