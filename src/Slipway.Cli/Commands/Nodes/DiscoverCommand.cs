using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Proxies;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class DiscoverCommand : SlipwayCommand
{
    private readonly Argument<string> _network = new("network")
    {
        Description = $"the network to search, or addresses and ranges; at most {NodeRange.Most} addresses",
        HelpName = "10.0.0.0/24",
    };

    public DiscoverCommand()
        : base("discover", "Find machines in maintenance mode on a network. Lists their hardware and fingerprints, and changes nothing") =>
        Arguments.Add(_network);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway discover 10.0.0.0/24", "scan a network; machines that are in cluster.yaml are shown with their node names"),
        new("slipway discover 10.0.0.11-40 -o json", "print all disks and NICs as JSON"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var addresses = NetworkSearch.Expand(context.Get(_network)!);
        MaintenanceSurvey.ThrowIfEndpointsAreGiven(context);
        var proxy = ProxySettings.FromEnvironment(context.Environment.Variable);
        var timeout = RequestTimeoutSetting.Read(context);
        var answering = await NetworkSearch.FindAsync(addresses, proxy, timeout, cancellationToken);
        var machines = (await MaintenanceSurvey.RunAsync(answering, context, cancellationToken)).Select(machine => machine.Seen).ToList();
        var known = await KnownNodesAsync(context, cancellationToken);
        var found = new Discovered(
            [.. machines.Where(seen => seen.Mode == NodeMode.Maintenance).Select(seen => Describe(seen, known))],
            [.. machines.Where(seen => seen.Mode != NodeMode.Maintenance).Select(seen => seen.Name)],
            machines
                .Where(seen => seen.Failure is { IsOfOtherCluster: false })
                .ToDictionary(seen => seen.Name, seen => seen.Failure!.Message)
        );
        context.Output.Write("Discovered", found, console => Write(console, found));
        context.Output.Note($"{addresses.Count} {(addresses.Count == 1 ? "address" : "addresses")} searched");
        if (answering.Count == 0 && timeout is null)
        {
            context.Output.Note($"no address accepted a connection; if the link is slow, try --request-timeout 20s");
        }

        return ExitCodes.Ok;
    }

    private static void Write(IAnsiConsole console, Discovered found)
    {
        if (found.Machines.Count == 0)
        {
            console.WriteLine("No machine in maintenance mode was found.");
        }
        else
        {
            console.Table(
                found.Machines,
                new("ADDRESS", row => row.Address),
                new("NODE", row => row.Node ?? "unknown"),
                new("TALOS", row => row.Talos),
                new("SERIAL", row => row.Serial),
                new("DISKS", row => string.Join('\n', row.Disks.Select(disk => $"{disk.Device} {disk.Gigabytes} GB {disk.Serial}"))),
                new("NICS", row => string.Join('\n', row.Nics.Select(nic => $"{nic.Name} {nic.Mac}"))),
                new("FINGERPRINT", row => row.Fingerprint)
            );
        }

        if (found.Others.Except(found.Problems.Keys).ToList() is { Count: > 0 } configured)
        {
            console.Paragraph("Configured: ", string.Join(", ", configured));
        }

        foreach (var problem in found.Problems.Values)
        {
            console.WriteLine($"Not recognized: {problem}");
        }
    }

    /// <summary>Nodes of the spec, if there is one.</summary>
    private static async Task<IReadOnlyList<NodeSpec>> KnownNodesAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var file = context.Settings.File ?? GlobalOptions.DefaultFile;
        return context.Settings.File is null && !File.Exists(context.FullPath(file))
            ? []
            : SpecReader.Read(file, await TextFiles.ReadAsync(context, file, cancellationToken)).Spec?.Nodes ?? [];
    }

    private static Machine Describe(NodeObservation seen, IReadOnlyList<NodeSpec> known) =>
        new(
            seen.Name,
            known
                .FirstOrDefault(node =>
                    node.Identity.IsEmpty ? node.Address == seen.Name : NodeIdentityCheck.Mismatches(node, seen).Count == 0
                )
                ?.Name,
            seen.Talos?.ToString(),
            seen.Uuid,
            seen.Serial,
            [
                .. seen.Disks.Select(disk => new Disk(
                    disk.Device,
                    (disk.Size / 1e9).ToString("0", CultureInfo.InvariantCulture),
                    disk.Serial,
                    disk.Model
                )),
            ],
            [.. seen.Links.Where(link => link.IsPhysical).Select(link => new Nic(link.Name, link.PermanentMac ?? link.Mac, link.Driver))],
            seen.Fingerprint
        );

    /// <param name="Others">Addresses that respond on the Talos API port but are not in maintenance mode.</param>
    /// <param name="Problems">The error for each of those addresses that could not be identified as a configured machine.</param>
    internal sealed record Discovered(IReadOnlyList<Machine> Machines, IReadOnlyList<string> Others, Dictionary<string, string> Problems);

    /// <param name="Node">The machine's node name in the spec; null if the spec does not contain it.</param>
    internal sealed record Machine(
        string Address,
        string? Node,
        string? Talos,
        string? Uuid,
        string? Serial,
        IReadOnlyList<Disk> Disks,
        IReadOnlyList<Nic> Nics,
        string? Fingerprint
    );

    internal sealed record Disk(string Device, string Gigabytes, string? Serial, string? Model);

    internal sealed record Nic(string Name, string Mac, string? Driver);
}
