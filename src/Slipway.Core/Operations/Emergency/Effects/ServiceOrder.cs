using System.ComponentModel;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Operating;

/// <summary>'slipway service --restart', '--start' and '--stop'. Takes no lock: a run may be waiting for that very service.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ServiceOrder
{
    /// <summary>Asks one node after the other, and stops at the first that fails.</summary>
    /// <exception cref="SlipwayException">WrongNode: another machine answers for one of them, and none was asked.</exception>
    public static async Task<IReadOnlyList<ServiceAnswer>> RunAsync(
        OperationRunner runner,
        IReadOnlyList<NodeSpec> nodes,
        ServiceCommand command,
        string service,
        CancellationToken cancellationToken
    )
    {
        var readOnly = runner.ReadOnlyContext();
        await NodeFacts.For(readOnly).ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        await NodeConnector.For(readOnly).ThrowIfAnyIsOtherAsync(nodes, cancellationToken);

        var summary = $"{command.ToString().ToLowerInvariant()} {service}";
        var plan = new Plan([.. nodes.Select(node => PlannedAction.Execute(node.Name, summary) with { Phase = "service" })], []);
        return await runner.RunUnlockedAsync(new Proposal(plan, new RunPhases()), AskAsync, cancellationToken);

        async Task<IReadOnlyList<ServiceAnswer>> AskAsync(RunContext run)
        {
            var answers = new List<ServiceAnswer>();
            var started = run.Clock.Now;
            var failed = false;
            foreach (var (node, action) in nodes.Zip(plan.Actions).TakeWhile(_ => !failed))
            {
                try
                {
                    // A machine that has not said who it is gets no order, even if it answers by now.
                    if (readOnly.Facts.Nodes[node.Name] is { Mode: NodeMode.Unreachable, Failure: { } failure })
                    {
                        throw new SlipwayException(failure.Reason, failure.Message);
                    }

                    await run.Effects.EffectAsync(action, async () =>
                        answers.Add(
                            new(node.Name, await run.Ports.Fleet.Node(node).ControlServiceAsync(service, command, cancellationToken), null)
                        )
                    );
                }
                catch (SlipwayException error)
                {
                    answers.Add(new(node.Name, null, error.Message));
                    failed = true;
                }
            }

            var time = run.Ports.Time;
            run.Log.Report(new RunFinished(!failed, run.Effects.Done.Count, started.Age) { Time = time.GetUtcNow() });
            var skipped = nodes.Skip(answers.Count);
            return
            [
                .. answers,
                .. skipped.Select(node => new ServiceAnswer(node.Name, null, "not asked, because a node before it failed")),
            ];
        }
    }
}

/// <param name="Text">What the node answered; null when it has a <paramref name="Problem"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServiceAnswer(string Node, string? Text, string? Problem);
