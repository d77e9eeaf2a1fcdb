namespace Slipway.Xdp.Loading;

/// <summary>
/// The filter's entry points: the same code compiled for each hook. A program's frags flag and expected attach type must match those of any
/// program that it shares a prog_array or a link with.
/// </summary>
public enum ProgramVariant
{
    /// <summary>XDP with multi-buffer (frags) support, loaded with the expected attach type BPF_XDP (37).</summary>
    Frags,

    /// <summary>XDP for single-buffer frames, loaded with the expected attach type BPF_XDP (37).</summary>
    Plain,

    /// <summary>Like <see cref="Frags"/> but without an expected attach type, for chaining in front of programs that have none.</summary>
    FragsUntyped,

    /// <summary>
    /// Like <see cref="Plain"/> but without an expected attach type, for chaining in front of programs that have none, such as
    /// Firedancer's.
    /// </summary>
    PlainUntyped,

    /// <summary>For the tcx ingress chain.</summary>
    Tcx,
}
