using System.ComponentModel;

namespace Slipway.Core.Reporting;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ConditionState
{
    Waiting,
    Met,
    Skipped,
    Failed,
}
