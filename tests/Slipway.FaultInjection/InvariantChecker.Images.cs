using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>Invariant 3: a new image loses nothing unasked.</summary>
internal sealed partial class InvariantChecker
{
    /// <summary>What the spec of an operator's command allows an upgrade to remove.</summary>
    public Extras Droppable { get; set; }

    public void JudgeLosses(Machine machine, string image)
    {
        var lost = ImageFactory.FindExtras(machine.Image) & ~ImageFactory.FindExtras(image) & ~(Spec?.Droppable ?? Droppable);
        if (lost != Extras.None)
        {
            story.Fault($"{machine} gets an image without its {lost}, and nobody has asked for that");
        }
    }

    private void JudgePatch(Machine machine, Config config)
    {
        if (!config.IsControlPlane && config.ReadSysctl(EditableSpec.BufferKey) is var value and not EditableSpec.Buffer)
        {
            story.Fault($"{machine} gets {EditableSpec.BufferKey} {value}, and the operator's patch says {EditableSpec.Buffer}");
        }
    }
}
