using Slipway.Core.Failures;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Operating;

/// <summary>
/// The ways out of policies and filters that drop too much. They take no lock, need no disk to write to, and use only the addresses and
/// credentials in the runner's desired state.
/// </summary>
public static class EmergencySwitches
{
    /// <summary>'slipway policy audit'. Needs no Talos API.</summary>
    public static Task<StoppedEnforcement> AuditPoliciesAsync(OperationRunner runner, CancellationToken cancellationToken) =>
        runner.RunUnlockedAsync(
            new Proposal(EnforcementStop.Plan, new RunPhases()),
            run => EnforcementStop.RunAsync(run, cancellationToken),
            cancellationToken
        );

    /// <summary>'slipway xdp mode observe'. Needs no Kubernetes API. Afterwards it writes the mode to the spec, if it can.</summary>
    /// <returns>Null when no node that answers has a filter; nothing was changed then.</returns>
    public static async Task<ObservingFilters?> ObserveFiltersAsync(
        OperationRunner runner,
        SpecSource source,
        CancellationToken cancellationToken
    )
    {
        if (await FilterSettingsChange.PrepareAsync(runner.ReadOnlyContext(), cancellationToken) is not { } settings)
        {
            return null;
        }

        var proposal = new Proposal(settings.Plan, new RunPhases())
        {
            Unchanged = "No changes to the filter's settings; other settings were not checked.",
        };
        var problems = await runner.RunUnlockedAsync(proposal, run => settings.SendAsync(run, cancellationToken), cancellationToken);
        try
        {
            FilterModeOperation.Edit(source, FilterMode.Observe).Write();
        }
        catch (Exception error) when (error is SlipwayException or BadInputException)
        {
            runner.Warn(
                $"the spec still has the old mode, which the next 'slipway up' would restore; write 'mode: observe' there: {error.Message}"
            );
        }

        if (RunLock.IsHeld(runner.Folder))
        {
            runner.Warn("another run is active and may restore the old mode; run this command again when that run has ended");
        }

        return new ObservingFilters(
            [.. settings.Plan.Actions.Select(action => action.Target).Where(node => !problems.ContainsKey(node))],
            [.. settings.Plan.Unknown.Select(part => part.ToString()), .. problems.Select(problem => $"{problem.Key}: {problem.Value}")]
        );
    }
}

/// <param name="Nodes">Nodes that got the new mode.</param>
/// <param name="Problems">Errors of the other nodes.</param>
public sealed record ObservingFilters(IReadOnlyList<string> Nodes, IReadOnlyList<string> Problems);
