using Slipway.Core.Installers;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks that a machine can run its image. On a blank machine these checks read no files, so a plan runs them too.</summary>
internal static class ImageChecks
{
    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "boot.secure",
            "with Secure Boot the firmware starts only a signed system; after any other install, only the console reaches the machine",
            JudgeSecureBoot,
            CheckStages.BlankMachine
        ),
        new(
            "link.firmware",
            "Talos' image has no firmware files, and some NICs lose XDP, their queues or their link without them",
            subject =>
                subject
                    .UsedNics.Select(nic => JudgeFirmware(subject, nic))
                    .DefaultIfEmpty(NotApplicable("the node's traffic uses no physical link")),
            CheckStages.BlankMachine | CheckStages.Running
        ),
        new(
            "boot.nic-names",
            "the installed system has only the kernel arguments of its image, and a renamed NIC gets no address",
            FirstBootChecks.CheckNicNames,
            CheckStages.BlankMachine
        ),
        new(
            "boot.archive",
            "an upgrade that removes part of an image is refused, which would stop the run after the disks are overwritten",
            FirstBootChecks.CheckArchive,
            CheckStages.BlankMachine
        ),
    ];

    /// <summary>
    /// Lists the firmware extensions that a NIC needs and that the image lacks. Checks the running image for a node in service, and
    /// otherwise the image to be installed.
    /// </summary>
    public static List<string> FindMissingFirmware(NodeSubject subject, LinkObservation nic)
    {
        return [.. (NicDriver.Find(nic.Driver)?.Extensions ?? []).Where(extension => !Has(extension.Split('/')[^1]))];

        bool Has(string name) =>
            subject.Runs
                ? subject.Detail.Extensions.Any(extension => extension.Name == name)
                : subject.Image?.Extensions.Contains(name) == true;
    }

    /// <summary>
    /// Returns the extra step to append to advice that changes the spec, if the installer is not rebuilt from the spec automatically.
    /// </summary>
    public static string AdviseRebuild(NodeImage? image) =>
        image switch
        {
            { IsBuiltByUp: true } => "",
            { IsBuiltHere: true } => $", then run '{InstallerTag.Command}'",
            { IsStock: false, Schematic: null } => ", and to the installer that the spec names",
            _ => "",
        };

    private static Verdict JudgeFirmware(NodeSubject subject, LinkObservation nic)
    {
        if (NicDriver.Find(nic.Driver) is not { Extensions.Count: > 0 } driver)
        {
            return Pass("the driver's firmware", $"{nic.Driver ?? "the driver"} is not known to need an extension", nic.Name);
        }

        var needed = string.Join(" and ", driver.Extensions);
        if (FindMissingFirmware(subject, nic) is not [_, ..] missing)
        {
            return Pass($"an image with {needed}", needed, nic.Name);
        }

        var (harm, isFatal) = driver.Otherwise switch
        {
            MissingFirmwareEffect.NoLink => ("has no link", true),
            MissingFirmwareEffect.SafeMode => ("has one queue and no XDP", subject.IsValidator || subject.WantsXdp),
            _ => ("may have an unstable link", false),
        };
        var image = subject.Image;
        return PassIf(
            false,
            $"an image with {needed}",
            $"one without, in which {driver.Name} {harm}",
            $"add {string.Join(" and ", missing)} to talos.extensions in the spec{AdviseRebuild(image)}",
            nic.Name,
            isFatal && subject.GetsInstalled && image is not null ? Outcome.Failed : Outcome.Warning
        );
    }

    private static IEnumerable<Verdict> JudgeSecureBoot(NodeSubject subject)
    {
        if (!subject.GetsInstalled || subject.Image is not { } image)
        {
            yield break;
        }

        const string TurnOn = "turn Secure Boot on in the machine's firmware, and boot Talos' image for Secure Boot";
        var isSigned = image.HasSignedReference && (image.Archive is null || image.SecureBoot);
        yield return subject.Seen.SecureBoot switch
        {
            null => Unknown("the machine does not say whether it booted with Secure Boot"),
            true => PassIf(
                isSigned,
                "a signed installer, because the machine booted with Secure Boot",
                image.HasSignedReference ? image.Name : image.Reference,
                "set 'secureBoot: true' under 'talos' of the node or the cluster, and name no unsigned installer; or turn Secure Boot off "
                    + "in the machine's firmware"
            ),
            false when subject.EncryptionNeedsSecureBoot => Fail(
                "Secure Boot, which a TPM key of the config needs",
                "a machine that booted without it",
                $"{TurnOn}; or remove checkSecurebootStatusOnEnroll from the patch"
            ),
            false when isSigned => Warn("Secure Boot, as the installer is for it", "a machine that booted without it", TurnOn),
            false => Pass("an installer that the firmware starts", "Secure Boot is off"),
        };
    }
}
