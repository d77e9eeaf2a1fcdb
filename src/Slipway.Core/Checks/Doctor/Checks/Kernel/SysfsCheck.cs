namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>Every setting under /sys that the config makes, as the kernel has it.</summary>
internal sealed class SysfsCheck : KernelSettingsCheck
{
    public override string Id => "kernel.sysfs";

    public override string Why =>
        "Talos writes CPU masks, governors and NIC settings under /sys once; devices that appear " + "later keep their defaults";

    protected override string Fix => "the device may have appeared after Talos wrote it: reboot the node";

    protected override IReadOnlyList<KernelSetting> Settings(NodeIntent intent) => intent.Sysfs;

    /// <summary>Masks come back with commas and leading zeros; choices show all with the chosen one in brackets.</summary>
    protected override bool IsSame(string expected, string found) =>
        base.IsSame(expected, found) || Mask(expected) == Mask(found) || found.Contains($"[{expected}]", StringComparison.Ordinal);

    protected override CheckLine Absent(KernelSetting setting) =>
        Fail(setting.Value, "no such file", "check the device and the spelling of the path", setting.Key);

    private static string Mask(string text)
    {
        var digits = text.Replace(",", "", StringComparison.Ordinal);
        return digits.Length > 0 && digits.All(char.IsAsciiHexDigit) ? digits.TrimStart('0').ToLowerInvariant() : text;
    }
}
