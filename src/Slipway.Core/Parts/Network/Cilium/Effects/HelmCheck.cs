using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// helm and its chart are needed half-way through the run, with Talos' clock running; that they are missing must be known before.
/// </summary>
internal sealed class HelmCheck(IHelm helm, IJournal journal, DesiredState desired, IFacts latest) : IPreflightCheck
{
    public static HelmCheck For(RunContext run) => new(run.Ports.Helm, run.Journal, run.Wanted, run.Facts);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            journal.Note("helm", await helm.VersionAsync(cancellationToken));
            // Once the cluster has a kubeconfig the release is there, or a former run found the chart: no network is needed to look again.
            if (!latest.Local.HasKubeconfig)
            {
                await helm.CheckChartAsync(desired.Spec.Cilium.Chart, desired.Spec.Cilium.Version.ToString()[1..], cancellationToken);
            }
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Helm or FailureReason.TimedOut)
        {
            throw new SlipwayException(FailureReason.Preflight, error.Message, error)
            {
                Expected = error.Expected,
                Found = error.Found,
                Hint = error.Hint,
            };
        }
    }
}
