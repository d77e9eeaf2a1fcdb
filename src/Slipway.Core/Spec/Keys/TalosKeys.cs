using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class TalosKeys
{
    private static KeyType<RebootMode> RebootModes => Choice(("default", RebootMode.Default), ("powercycle", RebootMode.Powercycle));

    public static Mapping<ClusterSpec> OfCluster { get; } =
        new Mapping<ClusterSpec>()
            .Required("version", Release, $"Talos version, from {TalosRelease.SupportedRange}.", (spec, version) =>
                spec with
                {
                    Talos = version,
                }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image. The default is the standard image for the Talos version, or an image from the image factory if a node "
                    + "needs kernel arguments or extensions.",
                (spec, image) => spec with { InstallerImage = image }
            )
            .Key(
                "installerArchive",
                Text(MiscFormats.Path),
                "Archive (.tar) of an installer image, as built by 'slipway extension installer'. Slipway sends it through the Talos API, "
                    + "so no registry is needed. A new node is first installed from talos.installer or its default, and then upgraded to "
                    + "this image in the same run. Requires Talos 1.13 or later.",
                (spec, path) => spec with { InstallerArchive = path }
            )
            .Key(
                "factory",
                Text(LayoutFormats.Factory),
                "Host of the image factory that builds installers with kernel arguments and extensions.",
                spec => spec.ImageFactory,
                (spec, host) => spec with { ImageFactory = host }
            )
            .Key(
                "secureBoot",
                Flag,
                "Use the image factory's Secure Boot installers.",
                spec => spec.SecureBoot,
                (spec, secureBoot) => spec with { SecureBoot = secureBoot }
            )
            .Key(
                "extensions",
                List(Text(LayoutFormats.Extension)),
                "System extensions for all nodes. The image factory and Slipway add official extensions to the "
                    + "installers that they build. If you use your own installer, list the extensions that it contains.",
                spec => spec.Extensions,
                (spec, extensions) => spec with { Extensions = extensions }
            )
            .Key(
                "dropExtensions",
                List(Text(LayoutFormats.ExtensionName)),
                "Extensions that an upgrade may remove. Slipway refuses an upgrade that would remove any other extension.",
                spec => spec.DropExtensions,
                (spec, extensions) => spec with { DropExtensions = extensions }
            )
            .Key(
                "dropKernelArgs",
                List(Text(LayoutFormats.KernelArgumentName)),
                "Names of the kernel arguments that an upgrade may remove. Slipway refuses an upgrade that would remove any other "
                    + "argument.",
                spec => spec.DropKernelArgs,
                (spec, names) => spec with { DropKernelArgs = names }
            )
            .Key(
                "rebootMode",
                RebootModes,
                "How nodes reboot, also for upgrades. With default, Talos uses kexec. With powercycle, the machine restarts through its "
                    + "firmware, which some NICs and disk controllers need.",
                spec => spec.RebootMode,
                (spec, mode) => spec with { RebootMode = mode }
            );

    public static Mapping<NodeSpec> OfNode { get; } =
        new Mapping<NodeSpec>()
            .Key(
                "version",
                Release,
                $"Talos version of this node, from {TalosRelease.SupportedRange}. The default is talos.version.",
                (node, version) => node with { Talos = version }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image for this node. The default is the installer of its profile, then talos.installer, and then the standard "
                    + "image or one from the image factory.",
                (node, image) => node with { InstallerImage = image }
            )
            .Key(
                "installerArchive",
                Text(MiscFormats.Path),
                "Archive (.tar) of an installer image for this node, sent through the Talos API.",
                (node, path) => node with { InstallerArchive = path }
            )
            .Key(
                "extensions",
                List(Text(LayoutFormats.Extension)),
                "System extensions for this node, in addition to those of the cluster and its profile.",
                (node, extensions) => node with { Extensions = extensions }
            )
            .Key(
                "kernelArgs",
                List(Text(LayoutFormats.KernelArgument)),
                "Kernel arguments for this node, in addition to those of its profile. If you use your own installer, list the arguments "
                    + "that it contains.",
                (node, arguments) => node with { KernelArgs = arguments }
            )
            .Key(
                "platform",
                Choice(TalosPlatforms.All),
                "Talos platform of the installer that Slipway selects or builds. On a cloud platform, Talos gets its network "
                    + "configuration from the cloud. alibabacloud requires Talos 1.14 or later.",
                node => node.Platform,
                (node, platform) => node with { Platform = platform }
            )
            .Key("secureBoot", Flag, "Whether this node boots with Secure Boot. The default is talos.secureBoot.", (node, secureBoot) =>
                node with
                {
                    SecureBoot = secureBoot,
                }
            )
            .Key("rebootMode", RebootModes, "How this node reboots. The default is talos.rebootMode.", (node, mode) =>
                node with
                {
                    RebootMode = mode,
                }
            );
}
