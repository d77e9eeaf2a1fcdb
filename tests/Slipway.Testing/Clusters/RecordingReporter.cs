using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Testing.Clusters;

internal sealed class RecordingReporter : IReporter
{
    private readonly Lock _gate = new();
    private readonly List<RunEvent> _events = [];

    public Action<RunEvent>? OnEvent { get; set; }

    public IReadOnlyList<RunEvent> Events
    {
        get
        {
            lock (_gate)
            {
                return [.. _events];
            }
        }
    }

    public void Report(RunEvent runEvent)
    {
        lock (_gate)
        {
            _events.Add(runEvent);
        }

        OnEvent?.Invoke(runEvent);
    }
}
