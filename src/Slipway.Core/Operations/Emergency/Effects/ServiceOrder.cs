using System.ComponentModel;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Operating;

/// <summary>
/// Implements 'slipway service --restart', '--start' and '--stop'. It takes no lock, because a run may be waiting for the same service.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ServiceOrder
{
    /// <summary>Sends the command to one node at a time, and stops at the first failure.</summary>
    /// <exception cref="SlipwayException">WrongNode: a different machine responds at a node's address. No command was sent.</exception>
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
                    // A machine whose identity could not be verified gets no command, even if it has become reachable since.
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

/// <param name="Text">The node's response; null if there is a <paramref name="Problem"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ServiceAnswer(string Node, string? Text, string? Problem);
