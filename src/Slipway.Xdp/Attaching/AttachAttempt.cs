using Slipway.Xdp.Loading;

namespace Slipway.Xdp.Attaching;

/// <summary>A hook and program variant to try attaching, and the reason for trying it.</summary>
public sealed record AttachAttempt(AttachPlace Place, ProgramVariant Variant, string Why)
{
    /// <summary>A description such as "driver mode with frags".</summary>
    public string Name =>
        (Place, Variant) switch
        {
            (AttachPlace.Driver, ProgramVariant.Frags) => "driver mode with frags",
            (AttachPlace.Driver, _) => "driver mode without frags",
            (AttachPlace.Tcx, _) => "the head of the tcx chain",
            _ => "generic mode",
        };
}
