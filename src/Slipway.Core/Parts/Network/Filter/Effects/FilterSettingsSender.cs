using System.Collections.Concurrent;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.MachineConfig;

namespace Slipway.Core.Filter.Effects;

/// <summary>Applies the configs of a <see cref="FilterSettingsChange"/>, and records them in the journal.</summary>
internal sealed class FilterSettingsSender(ITalosFleet fleet, DesiredState desired, EffectRecorder effects, RunLog log, RunClock clock)
{
    public static FilterSettingsSender For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Effects, run.Log, run.Clock);

    public async Task<IReadOnlyDictionary<string, string>> SendAsync(
        Plan plan,
        IReadOnlyDictionary<string, (NodeObservation Before, Sensitive Config)> nodes,
        CancellationToken cancellationToken
    )
    {
        var (started, problems) = (clock.Now, new ConcurrentDictionary<string, string>(StringComparer.Ordinal));
        await Parallel.ForEachAsync(plan.Actions, clock.Parallel(cancellationToken), async (action, _) =>
        {
            try
            {
                var node = desired.Spec.Nodes.First(node => node.Name == action.Target);
                var (before, config) = nodes[node.Name];
                FormerFiles.KeepConfig(effects, before);
                var request = new ApplyRequest(config, ApplyMode.NoReboot, Maintenance: false);
                await effects.EffectAsync(action, () => fleet.Node(node).ApplyConfigurationAsync(request, CancellationToken.None));
            }
            catch (SlipwayException error)
            {
                problems[action.Target] = error.Message;
            }
        });
        log.Report(new RunFinished(problems.IsEmpty, effects.Done.Count, started.Age) { Time = clock.Time.GetUtcNow() });
        return problems;
    }
}
