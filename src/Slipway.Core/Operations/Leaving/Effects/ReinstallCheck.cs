using Slipway.Core.Configs.Effects;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Makes the checks of the preflight that ask machines and programs, before a node leaves. The preflight itself comes after the departure,
/// when it is too late to find that the machine cannot be installed again.
/// </summary>
internal sealed class ReinstallCheck(RunContext run)
{
    public async Task RunAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await new ConnectPhase(run).ObserveAsync(cancellationToken);
        foreach (var check in ListChecks(node))
        {
            await check.RunAsync(cancellationToken);
        }

        await AskNodeAsync(node, cancellationToken);
    }

    /// <summary>The same for a plan that nobody has approved, in a context that has its facts.</summary>
    /// <returns>The refusal; null when the run would go on.</returns>
    public async Task<SlipwayException?> PreviewAsync(NodeSpec node, Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var check in ListChecks(node))
            {
                await check.PreviewAsync(plan, cancellationToken);
            }

            await AskNodeAsync(node, cancellationToken);
            return null;
        }
        catch (SlipwayException refusal) when (!cancellationToken.IsCancellationRequested)
        {
            return refusal;
        }
    }

    /// <summary><see cref="ReinstallRules"/> has judged the node itself, as the blank machine that it will be.</summary>
    private IEnumerable<IPreflightCheck> ListChecks(NodeSpec node)
    {
        // The preflight tells their warnings later.
        var quiet = new RunLog(new CompositeReporter(), run.Ports.Time);
        var others = run.Without([
            .. run.Wanted.ActiveNodes.Where(one => one.Name == node.Name || run.Facts.Nodes.GetValueOrDefault(one.Name)?.IsBlank != false),
        ]);
        return
        [
            .. DayZero.InstallChecks(run, wipes: true),
            new ClockComparison(run.Ports.Fleet, run.Wanted, run.Facts, quiet, run.Clock),
            new PreflightCheckup(run.Ports.Fleet, others.Wanted, others.Facts, quiet),
        ];
    }

    /// <summary>A dry run sends the config, which a blank machine gets only after the checks of its name.</summary>
    private Task AskNodeAsync(NodeSpec node, CancellationToken cancellationToken) =>
        ConfigDryRun
            .For(run)
            .RunAsync(run.Facts.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured ? [node] : [], cancellationToken);
}
