namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>The kernel's own types for BPF programs.</summary>
internal sealed class BtfCheck : NodeCheck
{
    private const string Folder = "/sys/kernel/btf";

    public override string Id => "bpf.btf";

    public override string Why => "portable BPF programs need it to find kernel structures; Cilium and the filter are such programs";

    public override IEnumerable<string> Folders(NodeSubject subject) => [Folder];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var there = subject.Folder(Folder)?.Contains("vmlinux") == true;
        yield return Result(
            there,
            $"{Folder}/vmlinux",
            there ? "present" : "missing",
            "boot a kernel with CONFIG_DEBUG_INFO_BTF, such as Talos' own"
        );
    }
}
