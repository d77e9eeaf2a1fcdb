using System.Net;
using System.Security.Cryptography;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Core.Doctor;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Timing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Input;

/// <summary>Reads the hardware of machines in maintenance mode.</summary>
internal static class MaintenanceSurvey
{
    private const int AtOnce = 32;

    private const string NumaNodes = "/sys/devices/system/node";

    private static readonly TimeSpan s_bootTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Surveys the machines. Returns one result per address, in the same order and named by that address.</summary>
    public static async Task<IReadOnlyList<SurveyedMachine>> RunAsync(
        IReadOnlyList<string> addresses,
        CommandContext context,
        CancellationToken cancellationToken
    )
    {
        ThrowIfEndpointsAreGiven(context);
        var time = context.Environment.Time;

        // TalosFleet needs a CA. There is no cluster yet, so use a throw-away CA: configured nodes are then rejected.
        using var random = RandomNumberGenerator.Create();
        var options = SecretsOptions.Default with { ServiceAccountKey = KeyAlgorithm.EcdsaP256 };
        var throwAway = SecretsFactory.Create(VersionOption.DefaultTalos, time.GetUtcNow(), random, options).Os;
        var identity = ClientIdentity.Mint(throwAway, ["os:admin"], TimeSpan.FromHours(1), time.GetUtcNow()).Pair;
        await using var fleet = new TalosFleet(
            time,
            throwAway.Certificate,
            () => identity,
            TalosChannelFactory.Create(RequestTimeoutSetting.Read(context), ProxySettings.FromEnvironment(context.Environment.Variable))
        );
        var seen = new SurveyedMachine[addresses.Count];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, addresses.Count, parallel, async (index, token) =>
            seen[index] = await RunAsync(fleet.Node(TalosconfigNodes.NodeAt(addresses[index])), token)
        );
        return seen;
    }

    /// <summary>Retries unreachable machines for a short while, because they may still be booting.</summary>
    public static async Task<IReadOnlyList<SurveyedMachine>> AwaitSilentAsync(
        IReadOnlyList<SurveyedMachine> machines,
        CommandContext context,
        CancellationToken cancellationToken
    )
    {
        if (ListSilent() is [_, ..] first)
        {
            context.Output.Note($"waiting up to {s_bootTimeout.TotalSeconds} s for {ShortList.Names(first, 3)} to respond");
            await foreach (var _ in context.Environment.Time.AttemptsAsync(s_bootTimeout, TimeSpan.FromSeconds(3), cancellationToken))
            {
                var again = await RunAsync(ListSilent(), context, cancellationToken);
                machines = [.. machines.Select(old => again.FirstOrDefault(machine => machine.Seen.Name == old.Seen.Name) ?? old)];
                if (ListSilent() is [])
                {
                    break;
                }
            }
        }

        return machines;

        List<string> ListSilent() =>
            [
                .. machines
                    .Select(machine => machine.Seen)
                    .Where(seen => seen.Failure is { IsOfOtherCluster: false })
                    .Select(seen => seen.Name),
            ];
    }

    /// <summary>Warns about extensions and other settings of a machine's boot image that its drafted spec entry omits.</summary>
    /// <param name="spec">The spec to which the entry is added; null for a new spec.</param>
    public static void WarnAboutLosses(CommandContext context, DraftNode node, ClusterSpec? spec = null)
    {
        var image = DraftImage.Read(node);
        var leftOut = spec is null ? [] : image.ListBeyond(image.LimitTo(spec.Nodes)).Except(spec.Extensions);
        if (image.Lost.Concat(leftOut).ToList() is [_, ..] lost)
        {
            context.Output.Warn(
                $"{node.Address}: its entry in the spec omits items that the machine booted with or needs: "
                    + $"{PlainText.Escape(string.Join(", ", lost))}; unless its installer includes them, add them under the node's 'talos'"
            );
        }
    }

    public static void ThrowIfEndpointsAreGiven(CommandContext context)
    {
        if (context.Settings.Endpoints.Count > 0)
        {
            throw TextFiles.Bad(
                "--endpoints",
                "endpoints do not forward to machines in maintenance mode",
                null,
                "leave it out; reach the machines directly, or through a bastion with HTTPS_PROXY"
            );
        }
    }

    private static async Task<SurveyedMachine> RunAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        var seen = await node.ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.Mode != NodeMode.Maintenance)
        {
            return new SurveyedMachine(seen, [], new Dictionary<string, int>());
        }

        var machine = await ReadHardwareAsync(node, seen, cancellationToken);
        return machine with { Sources = await node.SourceAddressesAsync(cancellationToken) };
    }

    /// <summary>Reads the hardware facts needed to draft a spec entry. The machine may be blank or a running node.</summary>
    public static async Task<SurveyedMachine> ReadHardwareAsync(ITalosNode node, NodeObservation seen, CancellationToken cancellationToken)
    {
        // Skip read-only disks such as boot media and CD drives, which cannot hold a system or data.
        seen = seen with { Disks = [.. seen.Disks.Where(disk => !disk.ReadOnly)] };
        var detail = await node.DetailAsync(cancellationToken);
        var queues = detail
            .Ethernets.Where(nic => nic.Channels.GetValueOrDefault("combined-max") > 0)
            .ToDictionary(nic => nic.Link, nic => nic.Channels["combined-max"]);
        return new SurveyedMachine(seen, await NumaAsync(node, cancellationToken), queues) { Detail = detail };
    }

    /// <summary>CPUs of each NUMA node, read from folder names in sysfs; empty before Talos 1.13.</summary>
    private static async Task<IReadOnlyList<CpuSet>> NumaAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        var names = (await node.ListFoldersAsync([NumaNodes], cancellationToken)).GetValueOrDefault(NumaNodes) ?? [];
        List<string> paths =
        [
            .. names
                .Select(name =>
                    name.StartsWith("node", StringComparison.Ordinal) && int.TryParse(name.AsSpan(4), out var number) ? number : -1
                )
                .Where(number => number >= 0)
                .Order()
                .Select(number => $"{NumaNodes}/node{number}"),
        ];
        var folders = await node.ListFoldersAsync(paths, cancellationToken);
        return [.. paths.Select(path => CpuSet.Named(folders.GetValueOrDefault(path) ?? [])).Where(cpus => cpus.Count > 0)];
    }
}

/// <summary>Hardware of a machine in maintenance mode.</summary>
/// <param name="NumaNodes">CPUs of each NUMA node; empty when unknown.</param>
/// <param name="Queues">Maximum number of queues of each NIC, by name.</param>
internal sealed record SurveyedMachine(NodeObservation Seen, IReadOnlyList<CpuSet> NumaNodes, IReadOnlyDictionary<string, int> Queues)
{
    public NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    /// <summary>The source addresses that the machine may see for this computer; empty when unknown.</summary>
    public IReadOnlyList<IPAddress> Sources { get; init; } = [];

    public DraftNode ToDraft(string address, NodeRole role) =>
        new()
        {
            Address = address,
            Role = role,
            Observation = Seen,
            NumaNodes = NumaNodes,
            Queues = Queues,
            Detail = Detail,
        };
}
