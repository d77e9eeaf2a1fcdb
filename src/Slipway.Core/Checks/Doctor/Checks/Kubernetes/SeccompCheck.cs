namespace Slipway.Core.Doctor.Checks.Kubernetes;

/// <summary>Seccomp profiles lie where pods look for them, and the kernel lets validators use io_uring.</summary>
internal sealed class SeccompCheck : NodeCheck
{
    private const string Profiles = "/var/lib/kubelet/seccomp/profiles";

    private const string IoUring = "/proc/sys/kernel/io_uring_disabled";

    public override string Id => "runtime.seccomp";

    public override string Why => "the default profile blocks io_uring, which validators need; pods with a missing profile do not start";

    public override IEnumerable<string> Folders(NodeSubject subject) => subject.Intent.SeccompProfiles.Count > 0 ? [Profiles] : [];

    public override IEnumerable<string> Files(NodeSubject subject) => [IoUring];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        foreach (var profile in subject.Intent.SeccompProfiles)
        {
            var there = subject.Folder(Profiles)?.Contains(profile) == true;
            yield return Result(
                there,
                $"{Profiles}/{profile}",
                there ? "present" : "missing",
                "Talos creates it from the machine config: check 'talosctl logs controller-runtime'",
                profile
            );
        }

        if (!subject.IsValidator)
        {
            if (subject.Intent.SeccompProfiles.Count == 0)
            {
                yield return NotApplicable("no validator on this node, and no profile in the machine config");
            }

            yield break;
        }

        if (subject.Intent.SeccompProfiles.Count == 0)
        {
            yield return Warn(
                "a profile that allows io_uring",
                "the machine config has none",
                "add one to the machine config and use it in the pod (type Localhost), or run the pod unconfined",
                "profile"
            );
        }

        var content = subject.File(IoUring);
        yield return content.Text is { } level
            ? Result(level == "0", "0", level, "set the sysctl kernel.io_uring_disabled to 0", "io_uring")
            : Unread(IoUring, content, () => Pass("0", "the kernel has no such switch", "io_uring"), "io_uring");
    }
}
