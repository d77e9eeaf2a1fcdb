namespace Slipway.Xdp.Reference;

/// <summary>A packet's verdict and the counter that records it.</summary>
/// <param name="Verdict">The action taken on the packet.</param>
/// <param name="Role">The role of the destination port; None if the verdict was reached before the port was read.</param>
/// <param name="Class">The source's class; Unknown if the verdict was reached before the source was looked up.</param>
/// <param name="Reason">The reason for the verdict; null if the filter is off, in which case nothing is counted.</param>
public readonly record struct Judgement(Verdict Verdict, PortRole Role, PeerClass Class, Reason? Reason)
{
    /// <summary>The group under which the packet is counted.</summary>
    public PeerGroup Group => PeerMeta.GroupOf(Class);

    /// <summary>Verdict, reason, role and class as words.</summary>
    public override string ToString() =>
        $"{Verdict} for {(Reason is { } reason ? reason.ToString() : "being off")}, role {Role}, class {Class}";
}
