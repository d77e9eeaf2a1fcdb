namespace Slipway.FaultInjection;

/// <summary>Moves against invariant 1: a name belongs to one machine.</summary>
internal sealed partial class Scenario
{
    /// <summary>The operator writes a blank machine into the entry of a node whose own machine is still in the rack.</summary>
    private async Task ReuseNameAsync()
    {
        var node = _random.Pick(Dead.Count > 0 && !_random.OneIn(3) ? Dead : _spec.Nodes);
        var (old, blank) = (MachineOf(node), _site.AddMachine(_spec.Talos));
        var spec = With(node, Entry.For(node.Name, blank, _identifies));
        _story.Step($"spec: {node.Name} is {blank}, in the place of {old}");
        var words = _random.Draw<string[]>(
            (4, ["up"]),
            (2, ["up", "--node", node.Name]),
            (2, ["reprovision", node.Name]),
            (old.Runs ? 1 : 0, ["node", "replace", node.Name])
        );
        var outcome = await ExecuteAsync(new Call(spec, [.. words, .. Trust(spec)]));

        // A spec that came to nothing is taken back, but a colleague may still have it.
        _former.Add(blank.Saved is null ? spec : _spec);
        _spec = blank.Saved is null ? _spec : outcome.Spec;
    }
}
