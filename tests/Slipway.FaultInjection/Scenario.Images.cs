using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>Moves against invariant 3: a new image loses nothing unasked.</summary>
internal sealed partial class Scenario
{
    private const string LeanerImage = "up: an image with less, as asked";

    /// <summary>The spec names an image that lacks something which the machines have.</summary>
    private async Task NameLeanerImageAsync()
    {
        Extras[] all = [Extras.Extension, Extras.Argument, Extras.SecureBoot];
        var lost = _random.Pick(Array.FindAll(all, extra => _spec.Extras.HasFlag(extra)));
        var spec = _spec with { Extras = _spec.Extras & ~lost, TalosPatch = _spec.TalosPatch + _random.Next(2) };
        _story.Step($"spec: an image without the {lost}");
        string[] words = _random.OneIn(4) ? ["reprovision", PickNode().Name] : ["up"];
        await ExecuteAsync(new Call(spec, [.. words, .. Trust(spec)]));
        _former.Add(spec);

        // The operator follows the hint of the refusal.
        if (lost != Extras.SecureBoot && _story.Faults.Count == 0 && words is ["up"] && _random.OneIn(2))
        {
            await ChangeAsync(LeanerImage, spec with { Droppable = spec.Droppable | lost });
        }
    }
}

internal sealed partial record EditableSpec
{
    public Extras Extras { get; init; }

    public Extras Droppable { get; init; }

    /// <summary>Further entries of the mapping 'talos'.</summary>
    private string ImageKeys =>
        string.Concat(
            Extras.HasFlag(Extras.Extension) ? $", extensions: [siderolabs/{ImageFactory.Extension}]" : "",
            Extras.HasFlag(Extras.SecureBoot) ? ", secureBoot: true" : "",
            Droppable.HasFlag(Extras.Extension) ? $", dropExtensions: [{ImageFactory.Extension}]" : "",
            Droppable.HasFlag(Extras.Argument) ? $", dropKernelArgs: [{ImageFactory.Argument}]" : ""
        );

    private string Profiles => Extras.HasFlag(Extras.Argument) ? $"profiles: {{agave: {{kernelArgs: [{ImageFactory.Argument}=0]}}}}" : "";
}
