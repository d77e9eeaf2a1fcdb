using System.Globalization;
using System.Net;
using System.Text.Json;
using Slipway.Xdp;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Commands;

internal sealed record Explanation(string Verdict, string Reason, string Role, string Class, IReadOnlyList<ExplainStep> Steps);

/// <summary>
/// Explains step by step why a frame would be passed or dropped, with the tables in force and a C# model of the program. Rate limits are
/// not part of it.
/// </summary>
internal static class ExplainCommand
{
    private const int LongestFrame = 65_535;

    public static int Run(CommandContext context)
    {
        var digits = string.Concat(context.Argument!.Where(letter => !char.IsWhiteSpace(letter) && letter != ':'));
        if (digits.Length % 2 != 0 || digits.Length > 2 * LongestFrame || !digits.All(char.IsAsciiHexDigit))
        {
            context.Errors.WriteLine("xdp-agent: the packet is not an even number of hex digits");
            return 2;
        }

        var path = Path.Combine(context.StatusFolder, "tables.json");
        if (StatusJson.ReadTables(File.ReadAllBytes(path)) is not { } tables)
        {
            context.Errors.WriteLine($"xdp-agent: {path} was written by another version of the agent");
            return 1;
        }

        var (judgement, steps) = new ReferenceFilter(TablesOf(tables)).Explain(Convert.FromHexString(digits));
        if (context.Json)
        {
            var explanation = new Explanation(
                EnumNames.Format(judgement.Verdict),
                judgement.Reason is { } reason ? EnumNames.Format(reason) : "off",
                EnumNames.Format(judgement.Role),
                EnumNames.Format(judgement.Class),
                steps
            );
            context.Output.WriteLine(JsonSerializer.Serialize(explanation, AgentJson.Default.Explanation));
            return 0;
        }

        foreach (var step in steps)
        {
            var at = step.Offset is { } offset ? offset.ToString(CultureInfo.InvariantCulture) : "";
            context.Output.WriteLine(
                $"{at, 6}  {(step.Holds ? "ok " : "NO ")} {step.Field}: "
                    + $"{step.Found}{(step.Expected.Length > 0 ? $" (expected {step.Expected})" : "")}"
            );
        }

        context.Output.WriteLine(judgement.ToString());
        return 0;
    }

    public static FilterTables TablesOf(AgentTables tables)
    {
        var roles = PortRoles.Create(tables.Ports);
        var networks = tables
            .Peers.Select(peer => (Network: IPNetwork.Parse(peer.Network), Meta: new PeerMeta(peer.Class, peer.Weight)))
            .ToList();
        var singles = networks.Where(peer => IsSingle(peer.Network)).OrderBy(peer => peer.Meta.Class);
        var peers = new Dictionary<PacketAddress, PeerMeta>();
        foreach (var (network, meta) in singles)
        {
            // Classes are numbered by strength from known to node, but for banned and own, which beat stake and lose to friends.
            var shelter = networks
                .Where(rule =>
                    !IsSingle(rule.Network)
                    && rule.Meta.Class is PeerClass.Operator or PeerClass.Node
                    && rule.Network.Contains(network.BaseAddress)
                )
                .Select(rule => rule.Meta)
                .FirstOrDefault();
            peers[PacketAddress.From(network.BaseAddress)] =
                shelter.Class != PeerClass.Unknown && meta.Class is not (PeerClass.Operator or PeerClass.Node) ? shelter : meta;
        }

        return new FilterTables
        {
            Mode = tables.Mode,
            Own = tables.OwnAddresses.Select(IPAddress.Parse).Select(PacketAddress.From).ToHashSet(),
            UdpRoles = roles.Udp,
            TcpRoles = roles.Tcp,
            Peers = peers,
            Prefixes =
            [
                .. networks
                    .Where(peer => !IsSingle(peer.Network))
                    .Select(peer => new PrefixRule(PacketAddress.From(peer.Network.BaseAddress), peer.Network.PrefixLength, peer.Meta)),
            ],
            ShredVersion = (ushort)tables.ShredVersion,
            Identity = tables.Identity is { } identity && Base58.TryDecode32(identity, out var key) ? key : default(ReadOnlyMemory<byte>),
        };
    }

    private static bool IsSingle(IPNetwork network) => network.PrefixLength == network.BaseAddress.GetAddressBytes().Length * 8;
}
