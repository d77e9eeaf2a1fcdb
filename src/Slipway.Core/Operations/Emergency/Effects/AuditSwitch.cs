using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// Implements 'slipway policy audit', the inverse of 'slipway policy enforce'. Without taking a lock, it switches the Cilium agents, writes
/// the spec and lifts the default block of Talos' firewall. A failure of one of these steps does not stop the others. An ordinary run then
/// changes the Helm release, so that the mode survives a restart of the agents.
/// </summary>
/// <param name="runner">Its desired state must be built from the edited spec.</param>
/// <param name="edit">Null if the spec already has audit mode, or cannot be edited.</param>
internal sealed class AuditSwitch(OperationRunner runner, SpecEdit? edit)
{
    private const string Command = "policy audit";

    /// <summary>False if the spec has errors or still enforces policies, so that only the agents can be switched.</summary>
    public bool HasAuditSpec =>
        runner.Desired is { Configs.Count: > 0, Spec.Policies.Audit: true } desired
        && desired.Faults.All(fault => fault.Stops != FaultScope.Configs);

    public async Task<StoppedEnforcement> RunAsync(CancellationToken cancellationToken)
    {
        var proposal = new Proposal(CreatePlan(), new RunPhases { Work = new(Command) });
        var (stopped, isWritten) = await runner.RunUnlockedAsync(
            proposal,
            run => SwitchAsync(run, proposal.Plan, cancellationToken),
            cancellationToken
        );
        if (!HasAuditSpec)
        {
            runner.Warn(
                "Talos' firewall is unchanged, and a Cilium agent that restarts enforces again: correct the spec, "
                    + "set policies.audit: true, and run 'slipway up'"
            );
        }
        else if (isWritten)
        {
            await UpdateReleaseAsync(cancellationToken);
        }

        return stopped;
    }

    private Plan CreatePlan()
    {
        const string Lifted = "validator nodes stop blocking by default; Talos' firewall still closes the internal ports";
        var liftsBlock = HasAuditSpec && runner.Desired.Spec.Policies.HostFirewall is null;
        var stop = PlannedAction.Update(CiliumPlanner.Target, "stop enforcing policies on all nodes") with
        {
            Phase = PhaseIds.Cilium,
            TargetKind = TargetKind.Release,
            Consequences =
            [
                "network policies stop blocking, also your own; only their rules for DNS names and HTTP stay in effect",
                liftsBlock ? Lifted : "Talos' firewall stays as it is",
            ],
        };
        return new(edit is null ? [stop] : [stop, edit.Describe() with { Phase = PhaseIds.Spec }], []);
    }

    private async Task<(StoppedEnforcement, bool IsWritten)> SwitchAsync(RunContext run, Plan plan, CancellationToken cancellationToken)
    {
        var started = run.Clock.Now;
        run.Journal.Keep(JournalReader.AuditMark, "");
        run.Journal.Keep("plan.json", runner.PlanJson(plan));
        run.Log.Phase = PhaseIds.Cilium;
        // Write the spec first. Otherwise, the run after an interrupted switch would enforce the policies again.
        var isWritten = WriteSpec();
        var stopped = await EnforcementStop.For(run).RunAsync(dead: [], cancellationToken);
        if (HasAuditSpec)
        {
            run.Log.Phase = PhaseIds.FirewallRules;
            stopped = stopped with { Problems = [.. stopped.Problems, .. await LiftBlockAsync(run, cancellationToken)] };
            if (stopped.Nodes.Except(run.Desired.Spec.Nodes.Select(node => node.Name)).ToList() is [_, ..] others)
            {
                runner.Warn(
                    $"Talos' firewall is unchanged, and may still block, on nodes that the spec lacks: {ShortList.Names(others, 5)}"
                );
            }
        }

        // Report that the run has finished, or the next run would treat it as interrupted.
        run.Log.Report(
            new RunFinished(stopped.Problems.Count == 0, stopped.Nodes.Count, started.Age) { Time = run.Ports.Time.GetUtcNow() }
        );
        return (stopped, isWritten);
    }

    private bool WriteSpec()
    {
        try
        {
            edit?.Write();
            return true;
        }
        catch (SlipwayException error)
        {
            runner.Warn($"{error.Message}; set policies.audit: true there and run 'slipway up', or the policies will be enforced again");
            return false;
        }
    }

    /// <returns>The problems, one for each validator node whose firewall may still block.</returns>
    private static async Task<IEnumerable<string>> LiftBlockAsync(RunContext run, CancellationToken cancellationToken)
    {
        var spec = run.Desired.Spec;
        var nodes = spec.Policies.HostFirewall is null ? ValidatorNodes.Find(spec) : [];
        // The new rules may admit addresses of running control planes that older rules lack, such as the virtual IP.
        await NodeFacts
            .For(run)
            .ObserveAsync(nodes.Count > 0 ? nodes.Union(spec.ControlPlanes) : [], ObservationDepth.Full, cancellationToken);
        var observed = run.Facts.Snapshot();
        var changes = FirewallPlanner.ReplaceRules(run.Wanted, observed).ToDictionary(change => change.Node.Name);
        var running = new LiveMembers(run.Wanted, observed).Running;
        var problems = await InParallel.SelectAsync(nodes, LiftAsync, cancellationToken);
        return nodes
            .Zip(problems)
            .Where(pair => pair.Second is not null)
            .Select(pair => $"{pair.First.Name}: Talos' firewall may still block: {pair.Second}");

        async Task<string?> LiftAsync(NodeSpec node, CancellationToken token)
        {
            if (changes.GetValueOrDefault(node.Name) is not { } change)
            {
                return run.Facts.Nodes[node.Name] switch
                {
                    { Mode: NodeMode.Unreachable } seen => seen.Failure?.Message ?? "the node does not respond",
                    { ActiveConfig: not null } => "another config is staged or being tested there",
                    _ => null,
                };
            }

            var live = FirewallChain.Read(spec, run.Facts.Nodes[node.Name].Config!);
            if (!live.Blocks)
            {
                return null;
            }

            if (new BlockLift(spec, node, live, FirewallChain.Read(spec, change.Config.Text)).FindObstacle(running) is { } obstacle)
            {
                return $"{obstacle}; review that with 'slipway plan', and run 'slipway up'";
            }

            return await EnforcementStop.FindProblemAsync(() =>
                run.Effects.StepAsync(node.Name, change.Action.Summary, () =>
                    ConfigSender.For(run).SendAsync(node, change.Config.Text, NodeMode.Configured, ApplyMode.NoReboot, token)
                )
            );
        }
    }

    private async Task UpdateReleaseAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (runner with { Approver = new YesApprover(), CheckAdvice = null }).RunAsync(ProposeReleaseAsync, cancellationToken);
        }
        catch (SlipwayException error) when (error.IsBusy)
        {
            runner.Warn($"{error.Message}, and may enforce the policies again: stop that run, and repeat 'slipway policy audit'");
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            runner.Warn($"a Cilium agent that restarts may enforce again until you run 'slipway up': {error.Message}");
        }
    }

    private static async Task<Proposal> ProposeReleaseAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        // This run must not count as the continuation of another.
        if (
            JournalReader.FindLastLockedRun(readOnly.Folder, readOnly.Ports.Time.GetUtcNow()) is { } last
            && !JournalReader.Read(last).Finished
        )
        {
            throw new SlipwayException(FailureReason.Unsafe, "the last run has not finished");
        }

        await UpPhases.Gatherer(readOnly).ObserveAllAsync(cancellationToken);
        var observed = readOnly.Facts.Snapshot();
        if (!CiliumPlanner.DiffersOnlyInAuditMode(readOnly.Desired, observed.Cluster))
        {
            throw new SlipwayException(FailureReason.Unsafe, "Cilium's release could not be read, or has other pending changes");
        }

        var phases = new RunPhases(
            new(PhaseIds.Connect, "Connect and identify nodes", null, run => new ConnectPhase(run)),
            new(PhaseIds.Cilium, "Keep Cilium in audit mode", CiliumPlanner.Plan, CreateReleasePhase)
        )
        {
            // Like 'slipway xdp mode', record the edited spec, so that an operator whose checkout still enforces gets a warning.
            Work = new(Command) { AppliesSpec = true },
            // This run is only a part of the switch. 'slipway rollback' is left for the change that made the switch necessary.
            Begin = FormerFiles.ExcludeFromRollback,
        };
        return new(new Plan(phases.Plan(readOnly.Desired, observed), []), phases);
    }

    private static CiliumPhase CreateReleasePhase(RunContext run)
    {
        // A node that is down is no failure of this run: the release does not depend on it, and the switch has reported it.
        run.Skipped = null;
        return CiliumPhase.For(run, throwIfHarmful: () => { });
    }
}
