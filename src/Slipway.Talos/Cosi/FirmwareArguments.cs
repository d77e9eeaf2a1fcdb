namespace Slipway.Talos.Cosi;

/// <summary>
/// Finds the kernel arguments in the firmware's SMBIOS OEM strings, such as the serial console of talosctl's virtual machines. They are
/// appended at every boot, so no upgrade removes them (Talos: bootloader/sdboot/sdboot.go, bootloader/grub/install.go).
/// </summary>
internal static class FirmwareArguments
{
    /// <summary>The file that Talos itself reads. The API serves it only to os:admin, and not in maintenance mode.</summary>
    public const string SmbiosTable = "/sys/firmware/dmi/tables/DMI";

    private const string Variable = "io.systemd.stub.kernel-cmdline-extra=";

    /// <summary>Extracts the arguments from the SMBIOS table, in which each string ends with a zero byte.</summary>
    public static IReadOnlyList<string> Parse(string table) =>
        [.. table.Split(Variable).Skip(1).SelectMany(rest => SplitWords(rest.Split('\0')[0]))];

    /// <summary>
    /// Infers the firmware's arguments without the SMBIOS table, provided that they start with a console= argument. An image's console=
    /// arguments are adjacent (siderolabs/go-procfs). A separate, later console= argument therefore marks the start of the firmware's
    /// arguments.
    /// </summary>
    public static IReadOnlyList<string> InferFromOrder(string cmdline)
    {
        var afterImageConsoles = SplitWords(cmdline).SkipWhile(word => !IsConsole(word)).SkipWhile(IsConsole);
        return [.. afterImageConsoles.SkipWhile(word => !IsConsole(word))];
    }

    private static bool IsConsole(string argument) => argument.StartsWith("console=", StringComparison.Ordinal);

    private static string[] SplitWords(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
