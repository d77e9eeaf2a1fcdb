using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules.Filter;

/// <summary>
/// A filter that knows nobody's stake takes the whole cluster for strangers and would drop a quarter of a validator's ordinary traffic.
/// This is no error, because specs were written before <c>xdp.stake</c> existed. Such a spec is read as if it said observe.
/// </summary>
internal sealed class StakeSourceRule : ISpecRule
{
    public void Check(SpecValue root, SpecFindings findings)
    {
        if (root.Find("xdp", "mode") is { Text: "enforce" } mode && root.Find("xdp", "stake") is null)
        {
            findings.Warning(
                mode,
                "enforce needs a stake source, so the filter only observes: it cannot recognize validators and would drop their packets",
                "xdp.stake with 'rpc' or 'file', or mode: observe",
                "'stake: {rpc: \"http://127.0.0.1:8899\"}' uses the validator on each node, which needs --full-rpc-api"
            );
        }
    }
}
