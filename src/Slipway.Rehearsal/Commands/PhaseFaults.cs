using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Rehearsal.Commands;

/// <summary>Notifies rehearsed machines when a phase of the run begins, so that faults can be injected at that phase.</summary>
internal sealed class PhaseFaults(RehearsalHost machines) : IReporter
{
    public void Report(RunEvent runEvent)
    {
        if (runEvent is PhaseStarted started)
        {
            machines.BeginPhase(started.Phase);
        }
    }
}
