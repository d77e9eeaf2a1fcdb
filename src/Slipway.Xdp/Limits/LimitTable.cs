namespace Slipway.Xdp.Limits;

/// <summary>All rate limits of the filter: the agent sets them, and <c>slipway xdp limits</c> prints them.</summary>
public static class LimitTable
{
    /// <summary>The safety factor by which a default rate limit exceeds the highest legitimate rate of the protocol.</summary>
    public const int Headroom = 2;

    /// <summary>
    /// The burst for senders that have not been seen before. It admits a whole Solana cluster at once, as needed when a validator starts.
    /// </summary>
    internal const int ClusterBurst = Headroom * ProtocolRates.ClusterNodes;

    /// <summary>The roles that have limits.</summary>
    public static IReadOnlyList<PortRole> Roles { get; } = [.. Enum.GetValues<PortRole>().Where(role => role != PortRole.None)];

    /// <summary>The groups that have limits.</summary>
    public static IReadOnlyList<PeerGroup> Groups { get; } = [PeerGroup.Unknown, PeerGroup.Known, PeerGroup.Staked];

    /// <summary>The UDP roles whose ports an agent learns from Agave.</summary>
    public static IReadOnlyList<PortRole> LearntRoles { get; } =
    [PortRole.Gossip, PortRole.Tvu, PortRole.TpuQuic, PortRole.Vote, PortRole.ServeRepair];

    /// <summary>
    /// True if traffic above the role's rate limits is a flood only when the node also loses packets. Transactions have no rate that
    /// mainnet needs, and the kernel counts an overload of their sockets.
    /// </summary>
    internal static bool WaitsForLoss(PortRole role) => role is PortRole.Tpu or PortRole.TpuQuic or PortRole.Rpc or PortRole.Fragment;

    /// <summary>Returns the scopes in which a group has rate limits.</summary>
    public static IReadOnlyList<LimitScope> Scopes(PeerGroup group) =>
        group == PeerGroup.Unknown ? [LimitScope.Source, LimitScope.Total, LimitScope.Newcomers] : [LimitScope.Source, LimitScope.Total];

    /// <summary>Lists the limits by role, group and scope.</summary>
    /// <param name="overrides">Limits that replace the defaults. An override with a role takes precedence over one without.</param>
    /// <param name="rolesWithPorts">
    /// The roles whose port numbers are known. Traffic of any other role counts as the catch-all role Guarded, so that role's limits are
    /// raised to include it.
    /// </param>
    public static IReadOnlyList<LimitEntry> Create(IReadOnlyList<LimitOverride> overrides, IEnumerable<PortRole> rolesWithPorts)
    {
        ArgumentNullException.ThrowIfNull(overrides);
        var carried = CarriedBeside(rolesWithPorts);
        return
        [
            .. from role in Roles
            from senders in Groups
            from scope in Scopes(senders)
            select Configured(overrides, role, senders, scope) ?? Default(role, senders, scope, carried),
        ];
    }

    /// <summary>Returns the highest rate of legitimate senders, assuming that no port's role is known yet.</summary>
    internal static int HonestRate(PortRole role, PeerGroup group, LimitScope scope) =>
        RateOf(role, group, scope, CarriedBeside([])).PerSecond;

    /// <summary>
    /// Lists the roles whose ports are unknown, so that their traffic counts as the catch-all role Guarded. Repair and Quic are always
    /// included, because getClusterNodes never reports the ports for repair responses, or the QUIC ports for votes and clients.
    /// </summary>
    private static List<PortRole> CarriedBeside(IEnumerable<PortRole> rolesWithPorts) =>
        [.. LearntRoles.Except(rolesWithPorts), PortRole.Repair, PortRole.Quic];

    private static LimitEntry? Configured(IReadOnlyList<LimitOverride> overrides, PortRole role, PeerGroup group, LimitScope scope)
    {
        return Find(scope) is { } found ? new(role, group, scope, found.Limit, "configured", IsConfigured: true)
            : scope == LimitScope.Newcomers && Find(LimitScope.Total) is { Limit: null }
                ? new(role, group, scope, null, "unknown senders are configured to have no shared rate limit", IsConfigured: true)
            : null;

        LimitOverride? Find(LimitScope wanted) =>
            overrides
                .Where(one => (one.Role ?? role) == role && one.Group == group && one.Scope == wanted)
                .MaxBy(one => one.Role is not null);
    }

    private static LimitEntry Default(PortRole role, PeerGroup group, LimitScope scope, List<PortRole> carried)
    {
        if (group != PeerGroup.Unknown && scope == LimitScope.Source && WaitsForLoss(role))
        {
            return new(
                role,
                group,
                scope,
                null,
                "a peer has no rate limit of its own here, because a relayer may send all of the traffic",
                IsConfigured: false
            );
        }

        var rate = RateOf(role, group, scope, carried);
        return new(role, group, scope, new(Headroom * rate.PerSecond, Headroom * rate.Burst), rate.Basis, IsConfigured: false);
    }

    private static ProtocolRate RateOf(PortRole role, PeerGroup group, LimitScope scope, List<PortRole> carried) =>
        role == PortRole.Guarded ? Combined(carried, group, scope) : ProtocolRates.ByRole[role].For(group, scope);

    /// <summary>
    /// Sums the shared rates of the roles, because a Guarded port could carry any of them. A single sender gets the rate of the busiest
    /// role instead, and so do newcomers, because a sender is new only once.
    /// </summary>
    private static ProtocolRate Combined(List<PortRole> roles, PeerGroup group, LimitScope scope)
    {
        var rates = roles.Select(role => ProtocolRates.ByRole[role].For(group, scope)).ToList();
        return scope != LimitScope.Total
            ? rates.MaxBy(rate => rate.PerSecond)! with
            {
                Burst = rates.Max(rate => rate.Burst),
            }
            : new(
                rates.Sum(rate => rate.PerSecond),
                rates.Max(rate => rate.Burst),
                "the sum of the roles that have no port of their own, and their largest burst"
            );
    }
}
