namespace Slipway.Core.Reporting;

public enum ConditionState
{
    Waiting,
    Met,
    Skipped,
    Failed,
}
