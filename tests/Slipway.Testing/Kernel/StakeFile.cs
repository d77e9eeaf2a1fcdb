namespace Slipway.Testing.Kernel;

/// <summary>A list of stakeholders as the agent takes it in the place of an RPC: as many nodes as wanted, all with stake.</summary>
internal static class StakeFile
{
    /// <summary>Entry by entry, for there may be 100,000 of them.</summary>
    public static void Write(string file, int nodes)
    {
        using var text = new StreamWriter(file);
        for (var number = 0; number < nodes; number++)
        {
            text.Write(
                $"{(number == 0 ? "{" : ",\n")}\"45.{number >> 16}.{number >> 8 & 255}.{number & 255}\": {1_000_000_000L * (number + 1)}"
            );
        }

        text.Write("}");
    }
}
