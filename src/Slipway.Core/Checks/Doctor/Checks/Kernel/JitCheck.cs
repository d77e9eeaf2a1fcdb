namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>BPF programs run as machine code, and what hardening costs them.</summary>
internal sealed class JitCheck : NodeCheck
{
    private const string Enable = "/proc/sys/net/core/bpf_jit_enable";

    private const string Harden = "/proc/sys/net/core/bpf_jit_harden";

    public override string Id => "bpf.jit";

    public override string Why => "without the JIT BPF programs are several times slower, and constant blinding slows down XDP";

    public override IEnumerable<string> Files(NodeSubject subject) => [Enable, Harden];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var (enable, harden) = (subject.File(Enable), subject.File(Harden));
        yield return enable.Text is { } on
            ? Result(on != "0", "1", on, "set net.core.bpf_jit_enable to 1", "enable")
            : Unread(Enable, enable, () => Fail("1", "the kernel has no BPF JIT", "boot Talos' own kernel", "enable"), "enable");
        var wanted = subject.Intent.Sysctls.FirstOrDefault(setting => setting.Path == Harden)?.Value;
        yield return harden.Text is not { } level
            ? Unread(Harden, harden, () => NotApplicable("the kernel has no such setting", "harden"), "harden")
        : wanted is not null ? Result(level == wanted, wanted, level, "another program changed it after boot", "harden")
        : subject.WantsXdp
            ? Result(
                level != "2",
                "0 or 1",
                level,
                "to speed up XDP set `bpfJitHarden: 1` in the profile; this relaxes kernel hardening slightly",
                "harden",
                CheckOutcome.Warn
            )
        : Pass("any level (XDP is not used)", level, "harden");
    }
}
