using System.CommandLine;
using System.Net;
using Slipway.Cli.Input;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Installers;

/// <summary>Prints scripts that boot a rented server into Talos maintenance mode. Needs no network access.</summary>
internal sealed class BootScriptCommand : SlipwayCommand
{
    private readonly Argument<string?> _machine = new("machine")
    {
        Description = "a node of the spec, or a static address with its prefix length (default: any machine with DHCP)",
        HelpName = "node|address/prefix",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<IPAddress?> _gateway = ValueOption.Parsed(
        "--gateway",
        "address",
        "default gateway for the static address",
        word => IpText.TryParse(word, out var address) ? address : null,
        word => $"--gateway: '{word}' is not an IP address"
    );

    private readonly Option<string?> _link = ValueOption.Parsed(
        "--interface",
        "name",
        "NIC for the static address, as Talos names it (default: the NIC that the boot script itself uses)",
        word => NameFormats.LinkName.IsValid(word) ? word : null,
        word => $"--interface: '{word}' is not a link name; expected {NameFormats.LinkName.Expected}"
    );

    private readonly Option<ReleaseVersion?> _talos = VersionOption.Talos(
        "Talos version (default: the spec's version, or else the newest known version)"
    );

    private readonly Option<string> _architecture = new("--arch")
    {
        Description = "CPU architecture of the machine: amd64 or arm64",
        DefaultValueFactory = _ => "amd64",
    };

    private readonly Option<string?> _only = new("--only")
    {
        Description = "print only one of the scripts, for a file or a pipe: ipxe or rescue",
    };

    public BootScriptCommand()
        : base(
            "boot-script",
            "Print scripts that boot a rented server into Talos: an iPXE script, and a shell script for the "
                + "hosting provider's rescue system"
        )
    {
        Arguments.Add(_machine);
        AddOptions(
            _gateway,
            _link,
            _talos,
            _architecture.AcceptOnlyFromAmong("amd64", "arm64"),
            _only.AcceptOnlyFromAmong("ipxe", "rescue")
        );
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway boot-script 203.0.113.11/31 --gateway 203.0.113.10", "boot a new machine that has no DHCP"),
        new(
            "slipway boot-script worker1 --only ipxe > worker1.ipxe",
            "boot a node of the spec with its Talos version, firmware and network settings"
        ),
        new("slipway boot-script worker1 --only rescue | ssh root@203.0.113.11 sh", "boot Talos from the hosting provider's rescue system"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var spec = LoadedSpec.Exists(context) ? (await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken)).Spec : null;
        var scripts = Describe(context, spec);
        var only = context.Get(_only);
        if (scripts.SecureBoot && scripts.KernelArguments.Any(word => word.Contains(BootNetwork.BootLink, StringComparison.Ordinal)))
        {
            throw TextFiles.Bad(_link.Name, "an image for Secure Boot needs the NIC's name in advance", "a name, or enx and the NIC's MAC");
        }

        if (scripts.Rescue is null && only == "rescue")
        {
            throw TextFiles.Bad(_only.Name, "a rescue system cannot start Talos with Secure Boot", "ipxe");
        }

        var result = new Result($"{scripts.Talos}", scripts.Schematic.Id, scripts.Registration, scripts.Ipxe, scripts.Rescue);
        context.Output.Text("BootScripts", result, () => only switch
            {
                "ipxe" => result.Ipxe,
                "rescue" => result.Rescue!,
                _ => $"# Either give your hosting provider this iPXE script:\n\n{result.Ipxe}\n"
                    + (
                        result.Rescue is null
                            ? "# A rescue system cannot start Talos with Secure Boot.\n"
                            : $"# Or run this as root in the rescue system. It writes to no disk, and ends the session:\n\n{result.Rescue}"
                    ),
            });
        if (spec is null && context.Get(_talos) is null)
        {
            context.Output.Hint(
                $"there is no spec, so this boots Talos {result.Talos}, the newest known version. If your cluster or its Cilium "
                    + $"version needs another Talos version, add {_talos.Name} VERSION"
            );
        }

        if (result.Registration is not null && only != "rescue")
        {
            context.Output.Hint($"before iPXE loads this image, register it with the Image Factory once: {result.Registration}");
        }

        return ExitCodes.Ok;
    }

    private BootScripts Describe(CommandContext context, ClusterSpec? spec)
    {
        var machine = context.Get(_machine);
        var isAddress = machine?.Contains('/', StringComparison.Ordinal) == true;
        if (!isAddress && (context.Get(_gateway) is not null || context.Get(_link) is not null))
        {
            throw TextFiles.Bad(_machine.Name, "--gateway and --interface need a static address", "one such as 203.0.113.11/31");
        }

        var node = machine is null || isAddress ? null : FindNode(spec, machine);
        var image = node is null ? null : NodeImage.Select(spec!, node);
        var talos = context.Get(_talos) ?? image?.Talos ?? spec?.Talos ?? VersionTable.Known.Talos.Last.Newest!;
        if (VersionTable.Known.Talos.IsOlder(talos))
        {
            throw TextFiles.Bad(_talos.Name, $"Talos {talos} is not supported", $"a release of {TalosRelease.SupportedRange}");
        }

        // Keep only the kernel arguments that affect interface names or the console, which shows the certificate fingerprint. The others
        // only tune the installed system.
        var arguments = (image?.KernelArguments ?? []).Where(argument => argument.Split('=')[0] is "net.ifnames" or "console").ToList();
        if (node is not null)
        {
            arguments.AddRange(BootNetwork.ForNode(spec!, node));
        }
        else if (isAddress)
        {
            arguments.Add(ReadAddress(context, machine!));
        }

        return new BootScripts(spec?.ImageFactory ?? ClusterSpec.PublicFactory, talos, context.Get(_architecture)!)
        {
            SecureBoot = image?.SecureBoot ?? spec?.SecureBoot ?? false,
            Extensions = [.. (image?.ListedExtensions ?? spec?.Extensions ?? []).Where(NodeImage.IsOfficial).Order(StringComparer.Ordinal)],
            KernelArguments = arguments,
        };
    }

    private NodeSpec FindNode(ClusterSpec? spec, string machine) =>
        spec is not null && (!IpText.TryParse(machine, out _) || ChosenNodes.ToName(spec, [machine], _machine.Name) != machine)
            ? ChosenNodes.SelectOne(spec, [machine], _machine.Name)
            : throw TextFiles.Bad(
                _machine.Name,
                $"no spec has a node '{PlainText.Escape(machine)}'",
                "a node of the spec that -f names, or an address with its prefix length such as 203.0.113.11/31",
                "a machine with DHCP needs neither"
            );

    private string ReadAddress(CommandContext context, string text)
    {
        if (!Cidr.TryParse(text, out var address) || address.Prefix == 0 || (!address.HasHostBits && address.Prefix < address.Bits - 1))
        {
            throw TextFiles.Bad(_machine.Name, $"'{PlainText.Escape(text)}' is not a machine's address", "one such as 203.0.113.11/31");
        }

        var gateway = context.Get(_gateway);
        if (gateway is null)
        {
            context.Output.Warn($"without --gateway the machine reaches only {address.Network}");
        }
        else if (gateway.AddressFamily != address.Address.AddressFamily || gateway.Equals(address.Address))
        {
            throw TextFiles.Bad(_gateway.Name, $"{gateway} cannot be the gateway of {address}", "another address of the same family");
        }

        return BootNetwork.ForAddress(address, gateway, context.Get(_link) ?? BootNetwork.BootLink);
    }

    /// <param name="Registration">The command that registers the image, to run once before iPXE loads it; null if none is needed.</param>
    /// <param name="Rescue">The script for the rescue system; null with Secure Boot.</param>
    internal sealed record Result(string Talos, string SchematicId, string? Registration, string Ipxe, string? Rescue);
}
