using System.Net;
using System.Net.NetworkInformation;
using Slipway.Core.Proxies;
using Slipway.Core.Spec.Drafting;
using Slipway.Talos.Connections;

namespace Slipway.Cli.Input;

/// <summary>Finds the source networks from which this computer reaches the machines.</summary>
internal static class OperatorNetworks
{
    /// <summary>Finds the networks from the local routing table alone.</summary>
    /// <returns>Empty if a proxy or NAT changes the source address that any machine sees.</returns>
    public static Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<string> machines,
        ProxySettings proxy,
        CancellationToken cancellationToken
    ) => FindAsync(machines, surveyed: [], proxy, cancellationToken);

    /// <summary>Finds the networks from the addresses that the surveyed machines see, or else from the routing table.</summary>
    /// <returns>Empty if the source address that any machine sees is unknown.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<string> machines,
        IReadOnlyList<SurveyedMachine> surveyed,
        ProxySettings proxy,
        CancellationToken cancellationToken
    )
    {
        var own = NetworkInterface.GetAllNetworkInterfaces().SelectMany(link => link.GetIPProperties().UnicastAddresses).ToList();

        // Anyone can connect to a machine in maintenance mode, so only a machine's sole client is certain to be this computer.
        var certain = surveyed.Where(machine => machine.Sources.Count == 1).Select(machine => machine.Sources[0]).ToHashSet();
        var networks = new List<string>();
        foreach (var machine in machines)
        {
            if (await FindSourceAsync(machine) is not { } source)
            {
                return [];
            }

            // The source is the address after any NAT, so it serves as the machine's address too.
            networks.Add(DraftOperators.Choose(source, own.Find(entry => entry.Address.Equals(source))?.PrefixLength, machine: source)!);
        }

        return [.. networks.Distinct()];

        async Task<IPAddress?> FindSourceAsync(string machine) =>
            surveyed.FirstOrDefault(one => one.Seen.Name == machine)?.Sources is [_, ..] sources ? sources.FirstOrDefault(certain.Contains)
            : await LocalRoute.FindAsync(machine, TalosTarget.DefaultPort, proxy, cancellationToken) is { HasNat: false } route
                ? route.Source
            : null;
    }
}
