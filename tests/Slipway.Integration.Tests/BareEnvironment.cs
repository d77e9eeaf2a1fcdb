using System.Diagnostics;

namespace Slipway.Integration.Tests;

internal static class BareEnvironment
{
    /// <summary>Clears a program's variables, except the one by which ./test finds a process that was left behind.</summary>
    public static void ClearVariables(this ProcessStartInfo start)
    {
        start.Environment.Clear();
        start.Environment["SLIPWAY_STAGE"] = Environment.GetEnvironmentVariable("SLIPWAY_STAGE");
    }
}
