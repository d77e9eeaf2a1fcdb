using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    /// <summary>Rule 11: applies the rate limits of the source and its group.</summary>
    private Judgement Limits(uint cost, Reason within = Reason.Accepted) => Exceeded(cost) is { } over ? Drop(over) : Pass(within);

    /// <summary>Rate limits a non-initial fragment, which has no port. Within the limits, it is counted without a role or class.</summary>
    private Judgement LaterFragment()
    {
        _role = PortRole.Fragment;
        _peer = tables.Find(_source);
        return _peer.Class is not (PeerClass.Operator or PeerClass.Node) && Exceeded(cost: 1) is { } over
            ? Drop(over)
            : new Judgement(Verdict.Pass, PortRole.None, PeerClass.Unknown, Reason.FragmentRest);
    }

    private Reason? Exceeded(uint cost)
    {
        // The Special group reaches this point only with fragments from banned addresses or the node's own.
        var group = _peer.Group == PeerGroup.Special ? PeerGroup.Unknown : _peer.Group;
        var limits = tables.Limits.GetValueOrDefault((_role, group));
        if (group == PeerGroup.Staked && !limits.IsFlat)
        {
            limits = limits with { Source = limits.Source.Weighted(_peer.Weight) };
        }

        Note(null, "limit of the source", $"{FormatLimit(limits.Source)}");
        Note(null, $"limit of all {group} sources together", $"{FormatLimit(limits.Total)}");
        return buckets?.TakeTokens(tables, _source, new PacketDestination(_role, _udpPort ?? 0), group, limits, cost, tick);
    }

    /// <summary>Decides a drop's final verdict from the source, the mode and the agent's heartbeat.</summary>
    private Judgement Drop(Reason reason)
    {
        // An invalid IP header is detected before the source is looked up, so look it up here.
        if (_role == PortRole.None)
        {
            _peer = tables.Find(_source);
        }

        if (_peer.Class is PeerClass.Operator or PeerClass.Node)
        {
            Is(false, null, $"drop for {reason}", $"{_peer.Class}", $"not from the operator or a node: these are not dropped for it");
            return Pass(_peer.Class == PeerClass.Operator ? Reason.FromOperator : Reason.FromNode);
        }

        var isSpared = _peer.Class != PeerClass.Banned && tables.Spared.Contains(new PoolId(_role, _peer.Group));
        var isDone =
            Is(tables.Mode == FilterMode.Enforce, null, $"drop for {reason}", $"mode {tables.Mode}", $"Enforce")
            && (tables.Spared.Count == 0 || Is(!isSpared, null, "pool", $"{_peer.Group} senders to {_role}", $"a flooded pool"))
            && (!reason.IsLearnt() || Is(!tables.AgentIsSilent, null, "agent", $"{(tables.AgentIsSilent ? "silent" : "heard")}", $"heard"));
        if (!isDone)
        {
            return new Judgement(Verdict.WouldDrop, _role, _peer.Class, reason);
        }

        var isQuarantine =
            hook == Hook.Xdp
            && linear >= EthernetHeader
            && tables.QuarantineCpus.Count > 0
            && _peer.Group == PeerGroup.Unknown
            && reason is Reason.SourceLimit or Reason.ClassLimit
            && (buckets?.TryQuarantine(tables, tick) ?? true);
        return reason switch
        {
            Reason.SourceLimit when isQuarantine => new Judgement(Verdict.Quarantine, _role, _peer.Class, Reason.QuarantineSource),
            Reason.ClassLimit when isQuarantine => new Judgement(Verdict.Quarantine, _role, _peer.Class, Reason.QuarantineClass),
            _ => new Judgement(Verdict.Drop, _role, _peer.Class, reason),
        };
    }

    private static string FormatLimit(Limit limit) =>
        limit == Limit.None
            ? "none"
            : FormattableString.Invariant($"{Packets(limit.Burst):0.##} packets, {Packets(limit.Drain):0.####} more a tick");

    private static double Packets(ulong units) => units / (double)Limit.UnitsPerPacket;
}
