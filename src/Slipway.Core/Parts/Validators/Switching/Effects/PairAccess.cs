using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Reaches into the pods of a validator of the spec: asks who is holder, and runs the steps of <see cref="HolderScripts"/>.
/// </summary>
internal sealed class PairAccess(ClusterSpec spec, ICluster kubernetes, ValidatorClients clients, bool isPatient = false)
{
    private const int MostSeconds = 30;

    /// <summary>A record has less than 40 characters, and travels in a URL.</summary>
    private const int LongestRecord = 200;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(MostSeconds + 5);

    /// <summary>A look may wait 10 seconds for the lock of a step.</summary>
    private static readonly TimeSpan s_lookDeadline = TimeSpan.FromSeconds(15);

    /// <summary>A node that is taken for dead gets this long to answer. A look waits 2 seconds for a frozen client.</summary>
    public static TimeSpan ShortLook { get; } = TimeSpan.FromSeconds(4);

    private Dictionary<string, TimeSpan> Deadlines { get; init; } = [];

    public static PairAccess For(RunContext run) => new(run.Desired.Spec, run.Kubernetes, ValidatorClients.For(run));

    /// <summary>Gives a client as long to answer a look as to answer a step, so that a slow new holder does not look dead.</summary>
    public PairAccess Patiently() => new(spec, kubernetes, clients, isPatient: true) { Deadlines = Deadlines };

    /// <summary>Gives some nodes less time to answer a look. With no time at all, they are not asked.</summary>
    public PairAccess WithDeadline(IEnumerable<string> nodes, TimeSpan deadline) =>
        new(spec, kubernetes, clients, isPatient) { Deadlines = nodes.ToDictionary(node => node, _ => deadline) };

    public async Task<PairObservation> ObserveAsync(ValidatorSpec validator, CancellationToken cancellationToken) =>
        await ObserveAsync(validator, await kubernetes.ValidatorsAsync(cancellationToken), cancellationToken);

    /// <param name="sets">All validators of the cluster.</param>
    public async Task<PairObservation> ObserveAsync(
        ValidatorSpec validator,
        IReadOnlyList<SetView> sets,
        CancellationToken cancellationToken
    )
    {
        var own = sets.Where(set => validator.Nodes.Contains(set.Node) || set.Pair == validator.Name);
        var members = await InParallel.SelectAsync(
            own.ToList(),
            (set, token) => ObserveMemberAsync(set, validator.VoteAccount, token),
            cancellationToken
        );
        var term = await kubernetes.GetAsync(ValidatorObjects.Term(validator.Name, validator.Namespace, 0).Id, cancellationToken);
        var pair = new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, members)
        {
            Term = HolderRecord.TryTerm(term?["data"]?[HolderScripts.TermKey]?.ToString()) ?? 0,
            LastIdentity = KeyOrNull(term?["data"]?[HolderScripts.IdentityKeyOf(validator.VoteAccount)]?.ToString()),
            HasSecret = await kubernetes.ExistsAsync(ValidatorObjects.SecretOf(validator), cancellationToken),
        };
        foreach (var member in members.Where(member => member.Identity is not null))
        {
            var rpc = await clients.FindAsync(member.Node, sets, cancellationToken);
            if (await rpc.FindVoteAccountAsync(validator.VoteAccount, member.Identity!, cancellationToken) is { Identity: { } staked })
            {
                pair = pair with { AccountIdentity = staked };
                break;
            }
        }

        return pair with
        {
            Identity = pair.FindIdentity(),
        };
    }

    public Task<PairObservation> ObserveAgainAsync(PairObservation pair, CancellationToken cancellationToken) =>
        ObserveAsync(spec.Validators.First(validator => validator.Name == pair.Name), cancellationToken);

    /// <summary>Looks at some members again, and tells whether the record of one says that it is the holder.</summary>
    public async Task<bool> AnyClaimsIdentityAsync(
        PairObservation pair,
        IEnumerable<PairMember> members,
        CancellationToken cancellationToken
    )
    {
        var now = await Task.WhenAll(members.Select(member => ObserveMemberAsync(member.Set, pair.VoteAccount, cancellationToken)));
        return now.Any(member => member.Record?.State == HolderRecord.Holder);
    }

    public Task<ValidatorRpc> RpcAsync(string node, CancellationToken cancellationToken) => clients.FindAsync(node, cancellationToken);

    public async Task<ValidatorStatus> AskStatusAsync(string node, CancellationToken cancellationToken) =>
        await (await RpcAsync(node, cancellationToken)).AskStatusAsync(cancellationToken);

    /// <returns>The vote history that the step has printed, a line for each file.</returns>
    /// <exception cref="SlipwayException">The step may have been done in part.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(PairObservation pair, HolderStep step, CancellationToken cancellationToken)
    {
        var lines = (await ExecAsync(step.Name, step.Member, pair.VoteAccount!, step.Arguments, s_deadline, cancellationToken)).Split('\n')[
            ..^1
        ];

        // The name becomes a path on the other node.
        return lines.All(line => line.Split(' ') is [var name, [_, ..]] && HolderScripts.IsVoteHistory(name, pair.Identity!)) ? lines : [];
    }

    /// <summary>Starts a step that waits for a vote history.</summary>
    public async Task<StartedStep> StartAsync(PairObservation pair, HolderStep step, CancellationToken cancellationToken)
    {
        var command = Command(step.Name, step.Member, pair.VoteAccount!, step.Arguments);
        return new(step, await kubernetes.StartInClientAsync(step.Member.Set, command, s_deadline, cancellationToken));
    }

    /// <summary>Kills the client of a pod that was deleted. A kubelet that has begun a long grace period does not shorten it.</summary>
    public async Task TryKillAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        try
        {
            if (member.Pod is not null)
            {
                await ExecAsync("kill", member, pair.VoteAccount!, [], s_lookDeadline, cancellationToken);
            }
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            // The command ends with its container, or finds none. Only the end of the pod proves anything.
        }
    }

    /// <returns>The output of a step that has succeeded.</returns>
    public static string ReadOutput(string node, string step, CommandResult result)
    {
        return (result.ExitCode, result.Error.Trim().Split('\n')[^1]) switch
        {
            (0, _) => result.Output,
            (ClientShell.TimedOut, _) => throw Failure($"it did not end within {MostSeconds} s"),
            (var code, "") => throw Failure($"exit code {code}"),
            (_, var last) => throw Failure(Excerpt.Clean(last, 500)),
        };

        SlipwayException Failure(string found) => SwitchFailures.StepFailed(node, step, result.ExitCode, found);
    }

    private async Task<PairMember> ObserveMemberAsync(SetView set, string? voteAccount, CancellationToken cancellationToken)
    {
        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        var member = new PairMember(set.Node, set.Manifest, pod?.Json) { IsStopped = set.IsStoppedOnPurpose };
        if (voteAccount is null)
        {
            return member;
        }

        // Its pod may answer for another moment, and must not get the identity then.
        if (member.IsStopped)
        {
            return member with { Problem = StopMarks.Reason };
        }

        var deadline = Deadlines.GetValueOrDefault(member.Node, s_lookDeadline);
        if (deadline == TimeSpan.Zero)
        {
            return member with { Problem = "its machine does not answer" };
        }

        // The status of a container may be seconds old, so a pod that has started is always asked.
        if (pod is not ({ IsUp: true } or { Phase: PodPhase.Running, IsEnding: false }))
        {
            return member with { Problem = await DescribeAsync(set, pod, cancellationToken) };
        }

        try
        {
            return
                (await ExecAsync("show", member, voteAccount, isPatient ? ["patiently"] : [], deadline, cancellationToken)).Split('\n')
                    is [{ Length: <= LongestRecord } record, var identity, var secret, var unstaked, ""]
                ? member with
                {
                    Record = HolderRecord.Parse(record),
                    Identity = KeyOrNull(identity),
                    SecretKey = KeyOrNull(secret),
                    UnstakedKey = KeyOrNull(unstaked),
                }
                : member with
                {
                    Problem = "its answer makes no sense",
                };
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            return member with { Problem = error.Found ?? error.Message, HasTimedOut = error.Reason == FailureReason.TimedOut };
        }
    }

    private async Task<string> DescribeAsync(SetView set, PodView? pod, CancellationToken cancellationToken)
    {
        var id = set.PodId;
        return pod is null ? "it has no pod"
            : pod.IsEnding ? "its pod is ending"
            : (await kubernetes.FindPodsAsync(id.Namespace, "", cancellationToken)).FirstOrDefault(other => other.Name == id.Name)?.Problem
                ?? "its pod has not started";
    }

    private async Task<string> ExecAsync(
        string step,
        PairMember member,
        string voteAccount,
        string[] more,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        var command = Command(step, member, voteAccount, more);
        var result = await kubernetes.ExecInClientAsync(member.Set, command, deadline, cancellationToken);
        return ReadOutput(member.Node, step, result);
    }

    private string[] Command(string step, PairMember member, string voteAccount, string[] more) =>
        [
            "timeout",
            MostSeconds.ToString(CultureInfo.InvariantCulture),
            "bash",
            "-c",
            HolderScripts.Step,
            HolderScripts.Name,
            step,
            member.Pod?.Ledger ?? AgaveArguments.DefaultLedger,
            HolderScripts.KeyOf(member.Node, voteAccount),
            $"{member.Pod?.RpcPort ?? spec.Policies.Rpc.First}",
            .. more,
        ];

    private static string? KeyOrNull(string? text) => text is not null && ValidatorAnswers.IsKey(text) ? text : null;
}

/// <summary>A step of <see cref="HolderScripts.Step"/> changes a member's record, provided that it is still the observed one.</summary>
internal sealed record HolderStep(string Name, PairMember Member, string? Identity, HolderRecord Next, SlotWindow? Window = null)
{
    public string[] Arguments =>
        [
            Identity ?? HolderScripts.NoRecord,
            Member.Record?.Text ?? HolderScripts.NoRecord,
            Next.Text,
            .. Window is null ? (string[])[] : [$"{Window.First}", $"{Window.Last}"],
        ];
}

/// <summary>A step runs in its pod, and waits for the vote history. When it is disposed before, it changes nothing.</summary>
internal sealed class StartedStep(HolderStep step, IStartedCommand command) : IDisposable
{
    public string Node => step.Member.Node;

    /// <summary>This cannot be cancelled, because nobody votes until it is done.</summary>
    public async Task FinishAsync(IReadOnlyList<string> history)
    {
        var input = Encoding.UTF8.GetBytes(string.Concat(history.Append("end").Select(line => $"{line}\n")));
        PairAccess.ReadOutput(Node, step.Name, await command.FinishAsync(input, CancellationToken.None));
    }

    public void Dispose() => command.Dispose();
}
