namespace Slipway.FaultInjection.Simulation;

/// <summary>What is wrong with an installer image.</summary>
internal enum Flaw
{
    None,

    /// <summary>Talos goes back to the other entry by itself.</summary>
    DoesNotBoot,

    /// <summary>Its kernel hangs before Talos runs, so nothing reverts.</summary>
    Hangs,

    /// <summary>It has the tag of a new release and the content of the old one, so a plan still wants it after it has booted.</summary>
    WrongContent,
}

/// <param name="Image">The image that the system was really made from.</param>
internal sealed record BootEntry(int Number, string Image, Flaw Flaw)
{
    public string Name => Number == 0 ? $"Talos-{Talos}.efi" : $"Talos-{Talos}~{Number}.efi";

    public string Talos => Image.Split(':')[1];

    public override string ToString() => Flaw == Flaw.None ? Name : $"{Name} ({Flaw})";
}

/// <summary>
/// The two systems on a disk. The installer keeps the default entry, whether that runs or not, and overwrites the other (Talos:
/// bootloader/sdboot, Upgrade and Revert; bootloader/grub, flip).
/// </summary>
internal sealed class BootSlots(string image)
{
    private int _written;
    private bool _isFromMenu;

    public BootEntry Running { get; private set; } = new(0, image, Flaw.None);

    /// <summary>Booted next.</summary>
    public BootEntry Default
    {
        get => field ?? Running;
        private set;
    }

    public BootEntry? Other { get; private set; }

    /// <summary>True if the default entry hangs, and the running system was chosen in the boot menu.</summary>
    public bool IsFromMenu => _isFromMenu && Default != Running;

    /// <summary>False if both systems hang, so that the boot menu does not help.</summary>
    public bool CanBoot => Default.Flaw != Flaw.Hangs || Other?.Flaw != Flaw.Hangs;

    public void Write(string installer, Flaw flaw)
    {
        if (flaw == Flaw.WrongContent && installer.Split(':')[1] == Running.Talos)
        {
            // The machine was installed with this release, so there is no older content that the image could have.
            flaw = Flaw.None;
        }

        _isFromMenu = false;
        Other = Default;
        Default = new(++_written, flaw == Flaw.WrongContent ? Running.Image : installer, flaw);
    }

    public void Revert() => (Default, Other) = (Other!, Default);

    /// <param name="fromMenu">Somebody chooses the other entry at the console, which leaves the default as it is.</param>
    public void Boot(bool fromMenu)
    {
        if (Default.Flaw == Flaw.DoesNotBoot)
        {
            Revert();
        }

        Running = fromMenu ? Other! : Default;
        _isFromMenu = fromMenu;
    }
}
