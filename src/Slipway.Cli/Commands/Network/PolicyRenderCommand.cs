using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Policies;

namespace Slipway.Cli.Commands.Network;

/// <summary>Prints the policies that 'slipway up' would apply.</summary>
internal sealed class PolicyRenderCommand()
    : SlipwayCommand("render", "Print the network policies, each with its reason. Does not contact the cluster")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway policy render -f cluster.yaml", "print the manifests as YAML"),
        new("slipway policy render -f cluster.yaml -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (spec, file, _) = await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken);
        var findings = PolicySet.Check(spec, file);
        DiagnosticsView.WriteOrThrow(context.Output, findings);
        var policies = PolicySet.For(spec).Select(policy => new Policy(Reason(policy), policy.Content)).ToList();
        if (policies.Count == 0)
        {
            context.Output.Hint("there are no network policies: policies.enabled is false");
        }

        context.Output.Text("Policies", new Rendering(spec.Policies.Audit, policies), () =>
            ManifestText.Write(policies.Select(policy => (policy.Reason, policy.Manifest)))
        );
        return ExitCodes.Ok;
    }

    public static (string Reason, JsonObject Content) WithReason(Manifest manifest) => (Reason(manifest), manifest.Content);

    private static string Reason(Manifest manifest) =>
        manifest.Content["spec"]?["description"]?.ToString()
        ?? $"{manifest.Id.Kind} for the policy of the Jupiter API pods. Created if it is missing, never deleted.";

    /// <param name="Audit">True in audit mode, where drops are only reported.</param>
    internal sealed record Rendering(bool Audit, IReadOnlyList<Policy> Policies);

    internal sealed record Policy(string Reason, JsonObject Manifest);
}
