using Slipway.Core.Installers;
using Slipway.Core.Upgrades;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Predicts, on a blank machine, what would go wrong after its first boot from disk.</summary>
internal static class FirstBootChecks
{
    private const string KernelNames = "net.ifnames=0";

    /// <summary>Checks that the NICs in the config keep their names. The boot medium's kernel arguments are not carried over.</summary>
    public static IEnumerable<Verdict> CheckNicNames(NodeSubject subject)
    {
        if (subject is not { Spec: { } spec, Image: { } image, Seen.BootMedium: { Cmdline: { } cmdline } medium })
        {
            yield break;
        }

        const string Expected = "the same NIC name after the install";
        var present = subject.Seen.Links.Where(link => link.IsPhysical).Select(link => link.Name);
        var content = FindFirstSchematic(image, medium);
        var arguments = content?.KernelArguments ?? image.KernelArguments;
        var platform = image.IsOwn ? image.Platform : NodeImage.PlatformIn(image.Reference) ?? TalosPlatforms.Metal;
        // All cloud platforms add the argument themselves (Talos: KernelArgs of each platform).
        var willUseKernelNames = platform != TalosPlatforms.Metal || arguments.Contains(KernelNames);
        var usesKernelNames = cmdline.Split(' ').Contains(KernelNames);
        // Up to Talos 1.11, GRUB's boot entry inherits net.ifnames=0 from the boot medium. On those versions the prediction is certain only
        // if the machine booted a UKI, which rules out GRUB.
        var isCertain = content is not null && (medium.Uki == true || image.Talos.IsAtLeast(1, 12));
        var outcome = isCertain ? Outcome.Failed : Outcome.Warning;
        if (usesKernelNames && !willUseKernelNames)
        {
            var configured = spec.NetworkOf(subject.Node).Links.SelectMany(link => link.Lower.Append(link.Name));
            foreach (var nic in configured.Intersect(present).Where(IsKernelName))
            {
                var found = $"an installer without {KernelNames}, which renames the NIC and leaves it unconfigured";
                yield return PassIf(false, Expected, found, AdviseKernelNames(image), nic, outcome);
            }
        }
        else if (!usesKernelNames && willUseKernelNames)
        {
            // Talos still finds the NIC by its alternative name, but the paths in /sys and Slipway's checks do not.
            foreach (var nic in subject.Node.Interfaces.SelectMany(link => link.Nics).Intersect(present).Where(nic => !IsKernelName(nic)))
            {
                var found = $"an installer with {KernelNames}, which renames the NIC to ethN";
                var fix = $"boot the machine with {KernelNames} and use the new name in the spec, or use an installer without it";
                yield return PassIf(false, Expected, found, fix, nic, outcome);
            }
        }
    }

    /// <summary>
    /// Checks that the upgrade from the first installer image to the spec's installer archive will be accepted. A blank machine installs
    /// that image first, and Slipway refuses an upgrade that would lose part of its content.
    /// </summary>
    public static IEnumerable<Verdict> CheckArchive(NodeSubject subject)
    {
        if (subject is not { Spec: { } spec, Image: { Archive: not null, ReferenceSchematic: null } image, Seen.BootMedium: { } medium })
        {
            yield break;
        }

        var firstBoot = new BootObservation
        {
            Platform = NodeImage.PlatformIn(image.Reference),
            Schematic = FindFirstSchematic(image, medium),
            Extensions = HasSameSchematic(image, medium) ? medium.Extensions : [],
        };
        if (ImageLosses.Find(spec, subject.Node, subject.Seen, firstBoot) is { } loss)
        {
            yield return Fail($"an archive with the contents of {image.Reference}", loss.Message, loss.Hint);
        }
    }

    /// <summary>Returns the schematic of the installer image that the machine installs first; null if it is unknown.</summary>
    private static Schematic? FindFirstSchematic(NodeImage image, BootObservation medium)
    {
        if (image.ReferenceSchematic is { } schematic)
        {
            return schematic;
        }

        if (image.IsOwn)
        {
            return image is { IsBuiltHere: true, Archive: null } ? new Schematic { KernelArguments = image.KernelArguments } : null;
        }

        if (NodeImage.IdIn(image.Reference) is not { } id || id == Schematic.Empty.Id)
        {
            return Schematic.Empty;
        }

        return HasSameSchematic(image, medium) ? medium.Schematic : null;
    }

    private static bool HasSameSchematic(NodeImage image, BootObservation medium) =>
        medium.SchematicId is { } id && id == NodeImage.IdIn(image.Reference);

    private static bool IsKernelName(string nic) => nic.StartsWith("eth", StringComparison.Ordinal);

    private static string AdviseKernelNames(NodeImage image)
    {
        if (image.KernelArguments.Contains(KernelNames))
        {
            return $"remove 'installer: {image.Reference}' from the spec, or name an installer that has {KernelNames}";
        }

        return $"add {KernelNames} to the node's talos.kernelArgs{ImageChecks.AdviseRebuild(image)}";
    }
}
