using Slipway.Core.Configs.Effects;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Runs the preflight checks that contact machines and programs before a node leaves. The preflight phase follows the wipe, which is too
/// late to find that the machine cannot be installed again.
/// </summary>
internal sealed class ReinstallCheck(RunContext run)
{
    public async Task RunAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await new ConnectPhase(run).ObserveAsync(cancellationToken);
        await CheckAsync(node, check => check.RunAsync(cancellationToken), cancellationToken);
    }

    /// <summary>Runs the checks for a plan that is not approved yet. The context must hold the facts of that plan.</summary>
    /// <returns>The refusal; null if the checks pass.</returns>
    public async Task<SlipwayException?> PreviewAsync(NodeSpec node, Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            await CheckAsync(node, check => check.PreviewAsync(plan, cancellationToken), cancellationToken);
            return null;
        }
        catch (SlipwayException refusal) when (!cancellationToken.IsCancellationRequested)
        {
            return refusal;
        }
    }

    private async Task CheckAsync(NodeSpec node, Func<IPreflightCheck, Task> runCheck, CancellationToken cancellationToken)
    {
        foreach (var check in ListChecks(node))
        {
            await runCheck(check);
        }

        // Skip the dry run for a blank machine. A dry run sends the config to the machine, and it has not been verified yet that this
        // machine may take the node name.
        var isConfigured = run.Facts.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured;
        await ConfigDryRun.For(run).RunAsync(isConfigured ? [node] : [], cancellationToken);
    }

    private IEnumerable<IPreflightCheck> ListChecks(NodeSpec node)
    {
        // Discard the warnings here, because the preflight phase reports them later.
        var quiet = new RunLog(new CompositeReporter(), run.Ports.Time);

        // ReinstallRules has already checked the node itself, as the blank machine that it will be.
        var others = run.Without([.. run.Wanted.ActiveNodes.Where(other => other.Name == node.Name || IsBlankOrUnobserved(other))]);
        return
        [
            .. UpPhases.InstallChecks(run, wipes: true),
            LockoutCheck.For(run, wiped: node),
            new ClockComparison(run.Ports.Fleet, run.Wanted, run.Facts, quiet, run.Clock),
            new PreflightCheckup(run.Ports.Fleet, others.Wanted, others.Facts, quiet),
        ];
    }

    private bool IsBlankOrUnobserved(NodeSpec node) => run.Facts.Nodes.GetValueOrDefault(node.Name) is null or { IsBlank: true };
}
