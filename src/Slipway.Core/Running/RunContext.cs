using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Ports;

namespace Slipway.Core.Running;

/// <summary>Inputs of a run: the cluster that is wanted, the ways to reach it, and where its state lies.</summary>
public sealed class RunContext
{
    public required DesiredState Desired { get; init; }

    public required RunPorts Ports { get; init; }

    public required RunOptions Options { get; init; }

    public required StateFolder Folder { get; init; }

    public required IJournal Journal { get; init; }

    /// <summary>The plan that the operator approved; null approves whatever the run finds to do.</summary>
    public Plan? Approved { get; init; }

    internal RunParts Parts => field ??= new RunParts(this);
}
