using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class TalosKeys
{
    public static Mapping<ClusterSpec> OfCluster { get; } =
        new Mapping<ClusterSpec>()
            .Required("version", Release, $"Talos release, {TalosRelease.SupportedRange}.", (spec, version) =>
                spec with
                {
                    Talos = version,
                }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image. The default is the standard image of the version, or one from the image factory if kernel "
                    + "arguments or extensions are needed.",
                (spec, image) => spec with { InstallerImage = image }
            )
            .Key(
                "installerArchive",
                Text(MiscFormats.Path),
                "Archive (.tar) of an installer image, from 'slipway extension installer'. Sent to the nodes through the "
                    + "Talos API; needs no registry. Nodes are first installed with 'installer' and then upgraded to this "
                    + "image in the same run. Talos 1.13 and later.",
                (spec, path) => spec with { InstallerArchive = path }
            )
            .Key(
                "factory",
                Text(LayoutFormats.Factory),
                "Image factory for installers with kernel arguments and extensions.",
                spec => spec.ImageFactory,
                (spec, host) => spec with { ImageFactory = host }
            )
            .Key(
                "secureBoot",
                Flag,
                "Use the image factory's installers for SecureBoot.",
                spec => spec.SecureBoot,
                (spec, secureBoot) => spec with { SecureBoot = secureBoot }
            )
            .Key(
                "extensions",
                List(Text(LayoutFormats.Extension)),
                "System extensions for all nodes. The image factory and 'slipway extension installer' add official ones to their "
                    + "installers. With your own installer, list the extensions that it contains.",
                spec => spec.Extensions,
                (spec, extensions) => spec with { Extensions = extensions }
            )
            .Key(
                "dropExtensions",
                List(Text(LayoutFormats.ExtensionName)),
                "Extensions that an upgrade may remove. Upgrades that would remove others are refused.",
                spec => spec.DropExtensions,
                (spec, extensions) => spec with { DropExtensions = extensions }
            )
            .Key(
                "dropKernelArgs",
                List(Text(LayoutFormats.KernelArgumentName)),
                "Names of kernel arguments that an upgrade may remove. Upgrades that would remove others are refused.",
                spec => spec.DropKernelArgs,
                (spec, names) => spec with { DropKernelArgs = names }
            );

    public static Mapping<NodeSpec> OfNode { get; } =
        new Mapping<NodeSpec>()
            .Key("version", Release, $"Talos release, {TalosRelease.SupportedRange}; the default is talos.version.", (node, version) =>
                node with
                {
                    Talos = version,
                }
            )
            .Key(
                "installer",
                Text(MiscFormats.Image),
                "Installer image; the default is talos.installer, or the standard image of the version.",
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
                "Kernel arguments for this node, in addition to those of its profile. With your own installer, list those that it has.",
                (node, arguments) => node with { KernelArgs = arguments }
            )
            .Key(
                "platform",
                Choice(TalosPlatforms.All),
                "Platform of the installer that Slipway chooses or builds. On a cloud's platform, Talos gets its network from the cloud. "
                    + "alibabacloud needs Talos 1.14.",
                node => node.Platform,
                (node, platform) => node with { Platform = platform }
            )
            .Key("secureBoot", Flag, "Whether this node boots with Secure Boot; the default is talos.secureBoot.", (node, secureBoot) =>
                node with
                {
                    SecureBoot = secureBoot,
                }
            );
}
