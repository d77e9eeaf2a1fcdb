using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>
/// The option that confirms the identity of machines in maintenance mode; same effect as maintenanceFingerprint in the spec.
/// </summary>
internal sealed class TrustedFingerprints
{
    private const string Name = "--trust-fingerprint";

    public Option<string[]> Option { get; } =
        new(Name)
        {
            Description =
                "accept a machine in maintenance mode as this node if it has this certificate fingerprint; check the fingerprint on the "
                + "machine's console first; repeatable",
            HelpName = "node=fingerprint",
        };

    /// <summary>Returns a copy of the spec in which each named node has its fingerprint from the command line.</summary>
    /// <exception cref="BadInputException">The node is not in the spec, or the value is not a fingerprint.</exception>
    public ClusterSpec Into(ClusterSpec spec, CommandContext context)
    {
        foreach (var given in context.Get(Option) ?? [])
        {
            if (given.Split('=', 2) is not [{ Length: > 0 } name, var fingerprint])
            {
                throw TextFiles.Bad(Name, $"'{given}' does not name a node", "node=fingerprint", null);
            }

            ThrowIfMalformed(Name, fingerprint);
            if (spec.Nodes.All(node => node.Name != name))
            {
                throw TextFiles.Bad(Name, $"the spec has no node '{name}'", string.Join(", ", spec.Nodes.Select(node => node.Name)), null);
            }

            spec = spec with
            {
                Nodes = [.. spec.Nodes.Select(node => node.Name == name ? node with { MaintenanceFingerprint = fingerprint } : node)],
            };
        }

        return spec;
    }

    /// <summary>True when the command line has a fingerprint for this node.</summary>
    public bool IsGivenFor(CommandContext context, string node) =>
        context.Get(Option)?.Any(given => given.StartsWith($"{node}=", StringComparison.Ordinal)) == true;

    public static void ThrowIfMalformed(string option, string fingerprint)
    {
        if (Base64Text.ToBytes(fingerprint)?.Length != 32)
        {
            throw TextFiles.Bad(
                option,
                $"'{fingerprint}' is not a fingerprint",
                "44 base64 characters ending in =, as shown on the machine's console",
                null
            );
        }
    }
}
