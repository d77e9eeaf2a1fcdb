using System.ComponentModel;
using CliWrap;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>This fence runs the operator's program, with a node's name and address as its arguments.</summary>
/// <param name="program">The path is a full one, so that no folder is searched.</param>
internal sealed class FenceCommand(string program, TimeSpan timeout, TimeProvider time) : IPowerFence
{
    private const int LongestQuote = 300;

    public async Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken)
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
                .WithEnvironmentVariables(variables => variables.Set(Webhook.Variable, null))
                .WithStandardOutputPipe(output.Pipe)
                .WithStandardErrorPipe(errors.Pipe)
                .WithValidation(CommandResultValidation.None)
                .ExecuteAsync(linked.Token);
            linked.Token.ThrowIfCancellationRequested();
            return result.IsSuccess ? null : $"the fence command exited with code {result.ExitCode}{Quote()}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"the fence command timed out after {DurationText.Format(timeout)}{Quote()}";
        }
        catch (Win32Exception error)
        {
            return $"the fence command could not start: {error.GetBaseException().Message}";
        }

        string Quote()
        {
            var line = errors.Last.Length > 0 ? errors.Last : output.Last;
            return line.Length == 0 ? "" : $": {string.Concat(line.EnumerateRunes().Take(LongestQuote))}";
        }
    }
}
