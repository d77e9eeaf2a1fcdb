namespace Slipway.Core.Running;

/// <summary>
/// Takes the operator's role in an unattended run: it can stop the run at the next point at which no node is half changed.
/// </summary>
internal interface IRunSupervisor
{
    /// <summary>Cancels waits and prevents further actions. A node whose drain has begun is returned to service first.</summary>
    CancellationToken Stopping { get; }

    /// <summary>Why <see cref="Stopping"/> was cancelled; null until then.</summary>
    string? Reason { get; }

    /// <summary>Called right before an action or a drain begins.</summary>
    /// <exception cref="OperationCanceledException">The run was stopped, so the action or drain must not begin.</exception>
    Task ThrowIfStoppedAsync();
}
