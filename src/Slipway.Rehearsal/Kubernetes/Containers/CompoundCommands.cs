using Slipway.Core.Ports;
using Slipway.Core.Validators;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>Splits commands that send several requests to a validator, as show.sh and ask.sh do.</summary>
internal static class CompoundCommands
{
    /// <param name="runOne">Runs a command that needs no splitting, such as a single RPC request.</param>
    public static CommandResult Run(IReadOnlyList<string> command, Func<IReadOnlyList<string>, CommandResult> runOne)
    {
        string[] words = [.. command];
        switch (words)
        {
            case ["timeout", _, "bash", "-c", _, HolderScripts.Name, "show", _, _, .. var rpc]:
                var shown = runOne(words[..^rpc.Length]);
                return shown.ExitCode == 0 ? shown with { Output = shown.Output + Run(rpc, runOne).Output } : shown;
            case ["timeout", _, "bash", "-c", _, "slipway", _, .. [_, _, ..] requests, var limit]:
                var head = words[..^(requests.Length + 1)];
                var first = runOne([.. head, requests[0], limit]);
                return first.ExitCode == 0 && Run([.. head, .. requests[1..], limit], runOne) is var rest
                    ? rest with
                    {
                        Output = first.Output + RpcQuestion.Separator + rest.Output,
                    }
                    : first;
            default:
                return runOne(command);
        }
    }
}
