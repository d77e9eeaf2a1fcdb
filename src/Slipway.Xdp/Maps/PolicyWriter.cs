using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Maps;

/// <summary>Converts a policy to the program's memory layout. Invalid values are rejected before anything is written to the map.</summary>
internal static unsafe class PolicyWriter
{
    private const ulong MarkMetadata = 1;
    private const ulong MarkDscp = 2;
    private const int DscpShift = 16;
    private const int IdentityBytes = 32;

    public static PolicyLayout Write(FilterPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        var layout = new PolicyLayout
        {
            ShredVersion = policy.ShredVersion,
            Generation = policy.Generation,
            Marks = MarksOf(policy),
        };
        WriteAddresses(ref layout, policy.OwnAddresses);
        WriteIdentity(ref layout, policy.Identity.Span);
        WriteQuarantine(ref layout, policy.QuarantineCpus);
        foreach (var ((role, group), limits) in policy.Limits)
        {
            Require((int)role < PolicyLayout.Roles && group < PeerGroup.Special, $"no limit can be set for role {role} and group {group}");
            WritePool(ref layout, new(role, group), limits);
            var behindGroups = new PoolId(role, PeerGroup.Special).Index * PolicyLayout.WordsOfGroup;
            layout.Limits[behindGroups + 3] |= limits.ProtectsQuietPorts ? 1u : 0;
            if (group == PeerGroup.Unknown)
            {
                layout.Limits[behindGroups] = limits.Newcomers.Packed;
                layout.Limits[behindGroups + 2] = limits.IsSourceSoft ? 1u : 0;
            }
            else if (group == PeerGroup.Staked)
            {
                layout.Limits[behindGroups + 1] = limits.IsFlat ? 1u : 0;
            }
        }

        return layout;
    }

    /// <summary>Writes only the words that change, because all CPUs keep an active policy in their caches.</summary>
    public static void WritePool(ref PolicyLayout layout, PoolId pool, RoleLimits limits)
    {
        ReadOnlySpan<BucketLimit> words = [limits.Source, limits.Total, limits.Reserves, limits.LeastReserve];
        for (var index = 0; index < words.Length; index++)
        {
            ref var word = ref layout.Limits[pool.Index * PolicyLayout.WordsOfGroup + index];
            if (word != words[index].Packed)
            {
                Volatile.Write(ref word, words[index].Packed);
            }
        }
    }

    private static void WriteAddresses(ref PolicyLayout layout, IReadOnlyList<IPAddress> addresses)
    {
        var families = addresses.Distinct().ToLookup(address => address.AddressFamily);
        Require(
            families.All(family => family.Count() <= PolicyLayout.OwnAddresses),
            $"the filter knows at most {PolicyLayout.OwnAddresses} own addresses of each family"
        );
        var index = 0;
        foreach (var address in families[AddressFamily.InterNetwork])
        {
            layout.Own4[index++] = MemoryMarshal.Read<uint>(address.GetAddressBytes());
        }

        index = 0;
        foreach (var address in families[AddressFamily.InterNetworkV6])
        {
            var words = MemoryMarshal.Cast<byte, ulong>(address.GetAddressBytes());
            layout.Own6[index++] = words[0];
            layout.Own6[index++] = words[1];
        }
    }

    private static void WriteIdentity(ref PolicyLayout layout, ReadOnlySpan<byte> identity)
    {
        Require(identity.Length is 0 or IdentityBytes, $"an identity has {IdentityBytes} bytes, not {identity.Length}");
        fixed (ulong* words = layout.Identity)
        {
            identity.CopyTo(new Span<byte>(words, IdentityBytes));
        }
    }

    private static void WriteQuarantine(ref PolicyLayout layout, IReadOnlyList<int> cpus)
    {
        Require(cpus.Count <= PolicyLayout.QuarantineCpus, $"quarantine supports at most {PolicyLayout.QuarantineCpus} CPUs");
        layout.QuarantineCpuCount = (ulong)cpus.Count;
        // Repeat the CPUs to fill the whole array, because the program picks any entry without knowing how many CPUs are configured.
        for (var i = 0; i < PolicyLayout.QuarantineCpus && cpus.Count > 0; i++)
        {
            layout.QuarantineCpu[i] = (uint)cpus[i % cpus.Count];
        }
    }

    private static ulong MarksOf(FilterPolicy policy)
    {
        var marks = policy.MarkMetadata ? MarkMetadata : 0;
        if (policy.MarkDscp is null)
        {
            return marks;
        }

        foreach (var (group, dscp) in policy.MarkDscp)
        {
            Require(dscp < 64, $"a DSCP is 0 to 63, not {dscp}");
            marks |= (ulong)dscp << (DscpShift + 8 * (int)group);
        }

        return marks | MarkDscp;
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new XdpException(XdpFailureReason.BadValue, message);
        }
    }
}
