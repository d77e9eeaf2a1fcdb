using Slipway.Core.Failures;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Adapters;

/// <content>Gets a connection for each call and drops failed connections.</content>
internal sealed partial class TalosNode
{
    /// <summary>Runs a read-only call and retries it once after a timeout.</summary>
    private async Task<T> QueryAsync<T>(bool maintenance, Func<TalosConnection, Task<T>> query, CancellationToken cancellationToken)
    {
        try
        {
            return await CallAsync(maintenance, query, cancellationToken);
        }
        catch (SlipwayException error) when (error.IsLate)
        {
            return await CallAsync(maintenance, query, cancellationToken);
        }
    }

    /// <summary>Runs a call without a result on a configured node.</summary>
    private Task<bool> OrderAsync(Func<TalosConnection, Task> order, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            async connection =>
            {
                await order(connection);
                return true;
            },
            cancellationToken
        );

    private async Task<T> CallAsync<T>(bool maintenance, Func<TalosConnection, Task<T>> call, CancellationToken cancellationToken)
    {
        var connection = await connections.GetAsync(maintenance, cancellationToken);
        try
        {
            return await call(connection);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            connections.Drop(connection, timedOut: true);
            throw;
        }
        catch (Exception error)
            when (error is ObjectDisposedException or SlipwayException { Reason: FailureReason.Unreachable }
                && connections.HasTimedOut(connection)
            )
        {
            // Another call's timeout closed the shared connection, which does not mean that the machine is unreachable.
            throw new SlipwayException(FailureReason.TimedOut, $"{connection.Target}: no response in time", error)
            {
                Node = Spec.Name,
                Hint = LateAnswer.Hint,
            };
        }
        catch (SlipwayException error)
            when (connection.Target.Node is not null
                && (error.Reason == FailureReason.Unreachable || RpcFailures.TlsReason(error) is not null)
            )
        {
            // Drop the connection so that the next call finds a new route. A TLS error concerns the endpoint, not the node.
            connections.Drop(connection, timedOut: false);
            throw new SlipwayException(FailureReason.Unreachable, error.Message)
            {
                Node = Spec.Name,
                Found = error.Found,
                Hint = "the node or the endpoint may be rebooting; try again",
                IsLate = error.IsLate,
            };
        }
        catch (ObjectDisposedException error)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"{connection.Target}: the connection was closed", error)
            {
                Node = Spec.Name,
            };
        }
    }
}
