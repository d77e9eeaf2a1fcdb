namespace Slipway.Cli.Output;

/// <summary>The words that mark results of a simulated cluster.</summary>
internal static class SimulationMark
{
    public const string Text = "Simulated cluster: these results say nothing about real machines.";

    /// <summary>Printed once, when the first simulated machine responds.</summary>
    public const string Note = "this cluster is simulated ('slipway rehearse'); no real machine is involved";
}
