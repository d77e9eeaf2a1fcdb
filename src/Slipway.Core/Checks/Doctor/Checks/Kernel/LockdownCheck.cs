namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>Checks which BPF features kernel lockdown allows.</summary>
internal sealed class LockdownCheck : NodeCheck
{
    private const string Lockdown = "/sys/kernel/security/lockdown";

    public override string Id => "kernel.lockdown";

    public override string Why => "in mode confidentiality BPF programs cannot read kernel memory: tracing tools fail; XDP and tc work";

    public override IEnumerable<string> Files(NodeSubject subject) => [Lockdown];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        const string expected = "none or integrity";
        if (subject.File(Lockdown) is not { Text: { } text })
        {
            yield return Unread(Lockdown, subject.File(Lockdown), () => Pass(expected, "the kernel has no lockdown"));
            yield break;
        }

        var mode = text.Split('[', ']') is [_, var chosen, ..] ? chosen : text;
        yield return Result(
            mode != "confidentiality",
            expected,
            mode,
            "Talos' SecureBoot images set it; tracing tools need another image",
            otherwise: CheckOutcome.Warn
        );
    }
}
