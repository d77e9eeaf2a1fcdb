using System.Globalization;
using Slipway.Core.Evidence;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.FaultInjection.Simulation;

/// <content>Simulates the commands that Slipway runs inside containers.</content>
internal sealed partial class KubernetesPort
{
    /// <summary>The exit code of the program <c>timeout</c>.</summary>
    private const int TimedOut = 124;

    private const int Killed = 137;

    private const string AuditedHost = """
        [{"status":{"identity":{"id":1},"state":"ready","policy":{
          "realized":{"policy-enabled":"audit-ingress","policy-revision":3},
          "spec":{"policy-enabled":"audit-ingress","policy-revision":2}}}}]
        """;

    public async Task<CommandResult> ExecAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        ReadOnlyMemory<byte> input,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        if (
            !IsAway
            && site.Machines.Exists(machine =>
                (machine.Reach != Reach.All || machine.Kubelet == KubeletTrouble.Deaf) && machine.Saved?.Hostname == pod.Node
            )
        )
        {
            await Task.Delay(deadline, site.Clock, cancellationToken);
            throw new SlipwayException(FailureReason.TimedOut, "Kubernetes: no answer in time");
        }

        var result = await AskAsync(RunAll, cancellationToken, deadline);
        if (result.ExitCode == TimedOut)
        {
            await Task.Delay(TimeSpan.FromSeconds(double.Parse(command[1], CultureInfo.InvariantCulture)), site.Clock, cancellationToken);
        }

        return result;

        CommandResult RunAll()
        {
            site.Pair?.Settle();
            return CompoundCommands.Run(command, one => Run(pod.Node, container, one, input));
        }
    }

    /// <summary>The command belongs to the container that runs now, and its deadline counts from here.</summary>
    public async Task<IStartedCommand> StartAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        var (end, started) = (site.Clock.Elapsed + deadline, site.Behind(pod.Node)?.ValidatorStarted);
        await ExecAsync(pod, container, ["true"], default, deadline / 3, cancellationToken);
        return new StartedCommand(
            async (input, token) =>
                (end - site.Clock.Elapsed) switch
                {
                    { Ticks: <= 0 } => throw new SlipwayException(FailureReason.TimedOut, "Kubernetes: no answer in time"),
                    _ when site.Behind(pod.Node) is { } machine && machine.ValidatorStarted != started => new(Killed, "", ""),
                    var left => await ExecAsync(pod, container, command, input, left, token),
                }
        );
    }

    private CommandResult Run(string node, string container, IReadOnlyList<string> command, ReadOnlyMemory<byte> input)
    {
        var machine = site.Behind(node)
            ?? throw new SlipwayException(FailureReason.Kubernetes, $"dial tcp {node}:10250: connect: no route to host");
        if (
            command is [_, _, _, _, _, HolderScripts.Name, "release" or "kill", ..]
            && !(command[6] == "release" && site.Pair!.IsDeleted(machine))
        )
        {
            checker.JudgeDisplacement($"sends '{command[6]}' to", node);
        }

        var runs = machine.ValidatorStarted is not null;
        return command switch
        {
            _ when container == ValidatorObjects.Container && !runs => throw new SlipwayException(
                FailureReason.Kubernetes,
                "container not found"
            ),
            [_, _, _, _, _, HolderScripts.Name, ..] => site.Pair!.Step(site.Pair.On(machine)!, [.. command.Skip(6)], input),
            ["timeout", _, "bash", "-c", _, "slipway", _, var request, _] when FindView(machine) is { } view => new(
                0,
                view.Answer(request),
                ""
            ),
            ["timeout", ..] when site.Pair?.On(machine)?.Trouble == Trouble.Frozen => new(TimedOut, "", ""),
            ["solana-keygen", "pubkey", _] => new(0, PairPods.Staked, ""),
            ["cat", "/proc/net/udp", ..] => new(0, runs ? "0: 00000000:1F40 00000000:0000" : "sl local_address rem_address", ""),
            _ when command.SequenceEqual(AgentQuestions.Host) => new(0, AuditedHost, ""),
            _ => new(1, "", "Connection refused"),
        };
    }

    private ClientView? FindView(Machine machine)
    {
        if (site.Pair is { } pair)
        {
            return pair.FindView(machine);
        }

        var newest = Chain.SlotAt(site.Clock.Elapsed);
        return machine.SlotsBehind is { } behind ? new(machine.Uuid.Replace('0', 'V').Replace('-', 'V'), newest - behind, newest) : null;
    }

    private sealed class StartedCommand(Func<ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> finish) : IStartedCommand
    {
        public Task<CommandResult> FinishAsync(ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
            finish(input, cancellationToken);

        public void Dispose() { }
    }
}
