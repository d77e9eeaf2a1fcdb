using System.ComponentModel;
using CliWrap;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>Runs an operator-supplied program, with a node's name and address as its arguments.</summary>
/// <param name="program">A full path, so that no directory is searched.</param>
/// <param name="role">The program's name in messages, such as "the fence command".</param>
internal sealed class NodeProgram(string program, string role, TimeSpan timeout, TimeProvider time)
{
    private const int LongestQuote = 300;

    /// <returns>Why the program failed; null if it exited with code 0.</returns>
    public async Task<string?> RunAsync(NodeSpec node, IReadOnlyDictionary<string, string> added, CancellationToken cancellationToken)
    {
        // CliWrap starts a program even when its token is cancelled.
        cancellationToken.ThrowIfCancellationRequested();
        using var deadline = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        var output = new ProgramOutput(_ => { }, () => { });
        var errors = new ProgramOutput(_ => { }, () => { });
        try
        {
            var result = await CliWrap
                .Cli.Wrap(program)
                .WithArguments([node.Name, node.Address])
                .WithEnvironmentVariables(variables => variables.Set(Webhook.Variable, null).Set(added!))
                .WithStandardOutputPipe(output.Pipe)
                .WithStandardErrorPipe(errors.Pipe)
                .WithValidation(CommandResultValidation.None)
                .ExecuteAsync(linked.Token);
            linked.Token.ThrowIfCancellationRequested();
            return result.IsSuccess ? null : $"{role} exited with code {result.ExitCode}{Quote()}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{role} timed out after {DurationText.Format(timeout)}{Quote()}";
        }
        catch (Win32Exception error)
        {
            return $"{role} could not start: {error.GetBaseException().Message}";
        }

        string Quote()
        {
            var line = errors.Last.Length > 0 ? errors.Last : output.Last;
            return line.Length == 0 ? "" : $": {string.Concat(line.EnumerateRunes().Take(LongestQuote))}";
        }
    }
}
