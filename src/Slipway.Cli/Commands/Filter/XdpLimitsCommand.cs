using Slipway.Cli.Filter;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Layouts;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpLimitsCommand()
    : SlipwayCommand("limits", "Print the XDP filter's rate limits, and how each default is derived. Does not contact the cluster")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp limits -f cluster.yaml", "show the defaults, and the overrides from xdp.limits"),
        new("slipway xdp limits -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var spec = LoadedSpec.Exists(context) ? (await LoadedSpec.LoadAsync(context, cancellationToken)).Spec : null;
        var overrides = SpecLimits.ToOverrides(spec?.Xdp.Limits);
        var limits = new XdpLimits(
            spec?.Name,
            LimitTable.Headroom,
            LimitTable.Create(overrides, []),
            [.. LimitTable.Create(overrides, LimitTable.LearntRoles).Where(entry => entry.Role == PortRole.Guarded)],
            spec is null ? [] : AgentConfigJson.KnownNetworks(spec)
        );
        context.Output.Write("XdpLimits", limits, console => Write(console, limits));
        if (FindTooLow(limits.Limits) is { Count: > 0 } low)
        {
            context.Output.Warn($"xdp.limits allows less than legitimate senders may send: {string.Join(", ", low)}");
        }

        return ExitCodes.Ok;
    }

    private static List<string> FindTooLow(IReadOnlyList<LimitEntry> limits) =>
        [
            .. from entry in limits
            let honest = LimitTable.HonestRate(entry.Role, entry.Group, entry.Scope)
            where entry.Limit?.PacketsPerSecond < honest
            select $"{Choice.Format(entry.Role)}.{Choice.Format(entry.Group)}.{Choice.Format(entry.Scope)} ({honest}/s)",
        ];

    private static void Write(IAnsiConsole console, XdpLimits limits)
    {
        var bases = limits.Limits.Where(entry => !entry.IsConfigured).Select(entry => entry.Basis).Distinct().ToList();
        var rows = limits
            .Limits.Select(entry => (Role: Choice.Format(entry.Role), Entry: entry))
            .Concat(limits.GuardedOnceLearnt.Select(entry => (Role: "guarded*", Entry: entry)))
            .GroupBy(row => (row.Role, row.Entry.Group), row => row.Entry);
        console.Table(
            rows,
            new("ROLE", row => row.Key.Role),
            new("SENDERS", row => Choice.Format(row.Key.Group)),
            new("EACH", row => Cell(row, LimitScope.Source)),
            new("POOL", row => Cell(row, LimitScope.Total)),
            new("NEWCOMERS", row => Cell(row, LimitScope.Newcomers))
        );
        console.WriteLine();
        console.Paragraph(
            "",
            "Each rate limit is packets per second / burst, on all ports of the role together. EACH applies to one sender, and POOL to "
                + "all senders of the row. NEWCOMERS is shared by all unknown senders that the XDP filter has not seen before."
        );
        console.Paragraph(
            "",
            "A default under EACH applies only once half of the pool is used up, or after packet loss. A rate "
                + "limit from the spec always applies."
        );
        console.Paragraph("", $"Known senders are {string.Join(", ", limits.Known.Prepend("nodes in gossip without stake"))}.");
        console.Paragraph(
            "",
            "Without a stake table that lists the node, unknown senders have UDP pools as large as those of known senders."
        );
        console.Paragraph("", "* Applies once the agent has learned the roles of the other ports from the node's own validator.");
        console.Paragraph(
            "",
            "These are the rate limits of this release's extension. 'slipway xdp status' reports nodes that run an older one."
        );
        console.WriteLine();
        console.Paragraph(
            "",
            "When a pool is empty, its senders can still use these reserves. Staked senders share theirs by stake, and known senders "
                + "equally. Each staked sender gets at least the rate in the last column, even if that exceeds the reserve."
        );
        console.Table(
            limits.Reserves.GroupBy(reserves => reserves.Role),
            new("RESERVES", role => Choice.Format(role.Key)),
            new("KNOWN", role => Number(FindReserves(role, PeerGroup.Known)?.Shared)),
            new("STAKED", role => Number(FindReserves(role, PeerGroup.Staked)?.Shared)),
            new("EACH STAKED AT LEAST", role => Number(FindReserves(role, PeerGroup.Staked)?.Least))
        );
        console.WriteLine();
        console.Paragraph("", $"Defaults are {limits.Headroom} times the following rates; file paths refer to the source of Agave 4.2.1:");
        foreach (var (index, basis) in bases.Index())
        {
            console.Paragraph($"[{index + 1}] ", basis);
        }

        string? Cell(IEnumerable<LimitEntry> row, LimitScope scope)
        {
            if (row.FirstOrDefault(entry => entry.Scope == scope) is not { } found)
            {
                return null;
            }

            var source = found.IsConfigured ? "spec" : $"{bases.IndexOf(found.Basis) + 1}";
            return $"{Figures(found.Limit)} [{source}]";
        }
    }

    private static PeerReserves? FindReserves(IEnumerable<PeerReserves> role, PeerGroup group) =>
        role.FirstOrDefault(one => one.Group == group);

    private static string? Number(int? rate) => rate is null ? null : $"{rate}";

    private static string Figures(RateLimit? limit) => limit is null ? "none" : $"{limit.PacketsPerSecond}/{limit.Burst}";

    /// <param name="Cluster">The cluster's name; null without a spec.</param>
    /// <param name="Headroom">The factor by which the default limits exceed the protocol's expected rates.</param>
    /// <param name="Limits">The limits that apply before any port roles are learned.</param>
    /// <param name="GuardedOnceLearnt">The limits for ports without a role, after the other ports' roles are learned.</param>
    /// <param name="Known">Networks that get the limits of known senders.</param>
    internal sealed record XdpLimits(
        string? Cluster,
        int Headroom,
        IReadOnlyList<LimitEntry> Limits,
        IReadOnlyList<LimitEntry> GuardedOnceLearnt,
        IReadOnlyList<string> Known
    )
    {
        /// <summary>
        /// The reserved rates that staked and known senders can still use when their shared limit in <see cref="Limits"/> is exhausted.
        /// </summary>
        public IReadOnlyList<PeerReserves> Reserves => [.. Limits.Select(PeerReserves.Beside).OfType<PeerReserves>()];
    }
}
