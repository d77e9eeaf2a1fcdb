using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Ports;

/// <summary>Where the events of a run go. Called from several tasks at once; must not block for long and never throws.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IReporter
{
    void Report(RunEvent runEvent);
}
