using Slipway.Core.Ports;
using Slipway.Core.Spec;

namespace Slipway.Core.Reporting;

/// <summary>Tells how a run goes.</summary>
internal sealed class RunLog(IReporter reporter, TimeProvider time) : IReporter
{
    /// <summary>Id of the phase that runs now.</summary>
    public string Phase { get; set; } = "";

    public void Report(NodeSpec node, string state, string? detail = null) =>
        Report(new NodeProgress(node.Name, state, detail) { Time = time.GetUtcNow() });

    public void Notice(string message, bool warning = false) => Report(new Notice(warning, message) { Time = time.GetUtcNow() });

    public void Report(RunEvent runEvent) => reporter.Report(runEvent);
}
