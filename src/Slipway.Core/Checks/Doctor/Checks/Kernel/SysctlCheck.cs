namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>Every sysctl that the config sets, as the kernel has it.</summary>
internal sealed class SysctlCheck : KernelSettingsCheck
{
    public override string Id => "kernel.sysctl";

    public override string Why =>
        "with lower values a validator does not start or drops packets; Talos' own status shows the written value, not the active one";

    protected override string Fix => "another program changed it after boot: find the pod or extension, or reboot the node to restore it";

    protected override IReadOnlyList<KernelSetting> Settings(NodeIntent intent) => intent.Sysctls;

    /// <summary>A feature that was not built is as good as one that is off.</summary>
    protected override CheckLine Absent(KernelSetting setting) =>
        setting.Value == "0"
            ? Pass("0", "not in this kernel, which has the same effect", setting.Key)
            : Fail(setting.Value, "no such key in this kernel", "check the spelling, and whether the module is loaded", setting.Key);
}
