namespace Slipway.Xdp;

/// <summary>Selects how the filter acts on its verdicts (enum slw_mode in bpf/solana_xdp.h).</summary>
public enum FilterMode : byte
{
    /// <summary>Passes everything unseen: the state of a program that nobody has configured yet.</summary>
    Off = 0,

    /// <summary>Counts what it would drop, and drops nothing.</summary>
    Observe = 1,

    /// <summary>Drops.</summary>
    Enforce = 2,

    /// <summary>
    /// Drops floods of strangers, and packets of peers only after the node has lost some. The program does not know this mode: the agent
    /// switches it between <see cref="Observe"/> and <see cref="Enforce"/>.
    /// </summary>
    Guard = 3,
}
