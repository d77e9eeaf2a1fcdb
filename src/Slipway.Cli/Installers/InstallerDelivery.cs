using Slipway.Cli.Input;
using Slipway.Core.Installers;
using Slipway.Extension.Oci;

namespace Slipway.Cli.Installers;

internal enum DeliveryKind
{
    /// <summary>A new file in the output directory, which is then added to the spec.</summary>
    NewArchive,

    /// <summary>The file that the operator named in the spec.</summary>
    NamedArchive,

    /// <summary>An image that is pushed to a repository and then added to the spec.</summary>
    Push,

    /// <summary>The operator named an image in the spec. It may be in use, so it is not overwritten.</summary>
    NamedImage,
}

/// <summary>How an installer reaches its nodes.</summary>
/// <param name="Place">The named file, the repository or the named image; empty for a new archive.</param>
internal sealed record InstallerDelivery(DeliveryKind Kind, string Place)
{
    public const string PushExample = $"{InstallerTag.Command} --push registry.example/installer";

    /// <param name="push">The value of --push: null without the option, or empty for the repository in the spec.</param>
    public static InstallerDelivery Choose(NodeImage image, string? push)
    {
        var repository = image.IsOwn && ImageReference.TryParse(image.Reference, out var named) ? named.Name : null;
        var isOurs = InstallerTag.Find(image.Name) is not null;
        return (push, image.Archive) switch
        {
            ({ Length: > 0 }, _) => new(DeliveryKind.Push, Repository(push)),
            ("", _) => new(
                DeliveryKind.Push,
                repository ?? throw TextFiles.Bad("--push", "the spec names no repository of yours", "--push REGISTRY/NAME", PushExample)
            ),
            (_, { } archive) when !isOurs => new(DeliveryKind.NamedArchive, archive),
            (_, null) when repository is not null && isOurs => new(DeliveryKind.Push, repository),
            (_, null) when repository is not null => new(DeliveryKind.NamedImage, image.Reference),
            _ => new(DeliveryKind.NewArchive, ""),
        };
    }

    private static string Repository(string text) =>
        ImageReference.TryParse(text, out var reference) && reference is { Registry: not null, Tag: null, Digest: null }
            ? text
            : throw TextFiles.Bad(
                "--push",
                $"'{text}' is not a repository",
                "REGISTRY/NAME without a tag; each installer gets its own",
                PushExample
            );
}
