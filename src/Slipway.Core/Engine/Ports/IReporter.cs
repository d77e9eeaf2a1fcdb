using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Ports;

/// <summary>Receives the events of a run. It is called concurrently, and must neither block for long nor throw.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IReporter
{
    void Report(RunEvent runEvent);
}
