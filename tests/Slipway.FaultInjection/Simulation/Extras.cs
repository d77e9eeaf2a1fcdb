using Slipway.Core.Doctor;
using Slipway.Core.Installers;
using Slipway.Core.Observing;

namespace Slipway.FaultInjection.Simulation;

/// <summary>What an installer has beyond plain Talos.</summary>
[Flags]
internal enum Extras
{
    None = 0,
    Extension = 1,
    Argument = 2,
    SecureBoot = 4,
    All = Extension | Argument | SecureBoot,
}

/// <summary>The image factory: it knows what is in each installer, and so what a machine that booted it reports.</summary>
internal static class ImageFactory
{
    public const string Extension = "intel-ucode";
    public const string Argument = "net.ifnames";

    private static readonly Dictionary<string, Extras> s_byId = new[]
    {
        Extras.Extension,
        Extras.Argument,
        Extras.Extension | Extras.Argument,
    }.ToDictionary(extras => SchematicFor(extras).Id);

    public static Extras FindExtras(string image) =>
        s_byId.GetValueOrDefault(NodeImage.IdIn(image) ?? "")
        | (image.Contains("-secureboot/", StringComparison.Ordinal) ? Extras.SecureBoot : Extras.None);

    public static IReadOnlyList<ExtensionObservation> FindExtensions(string image) =>
        FindExtras(image).HasFlag(Extras.Extension) ? [new(Extension, "1")] : [];

    public static BootObservation WithContentOf(this BootObservation boot, string image)
    {
        var extras = FindExtras(image);
        var schematic = SchematicFor(extras);
        return NodeImage.IdIn(image) is not { } id
            ? boot
            : boot with
            {
                SchematicId = id,
                Cmdline = string.Join(' ', ["talos.platform=metal console=tty0 slab_nomerge pti=on", .. schematic.KernelArguments]),
                Extensions = [.. FindExtensions(image).Select(has => new InstalledExtension(has.Name, has.Version))],
                SecureBoot = extras.HasFlag(Extras.SecureBoot),
            };
    }

    private static Schematic SchematicFor(Extras extras) =>
        new()
        {
            KernelArguments = extras.HasFlag(Extras.Argument) ? [$"{Argument}=0"] : [],
            Extensions = extras.HasFlag(Extras.Extension) ? [$"siderolabs/{Extension}"] : [],
        };
}
