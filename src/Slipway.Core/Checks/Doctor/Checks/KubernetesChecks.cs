using System.Globalization;
using Slipway.Core.Evidence.Answers;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks of what kubelet and the container runtime give to pods.</summary>
internal static class KubernetesChecks
{
    private const string Profiles = "/var/lib/kubelet/seccomp/profiles";
    private const string IoUring = "/proc/sys/kernel/io_uring_disabled";

    /// <summary>The OCI spec that containerd starts every pod from (Talos pkg/machinery/constants, CRIBaseRuntimeSpec).</summary>
    private const string BaseSpec = "/etc/cri/conf.d/base-spec.json";

    /// <summary>
    /// The kubelet's CPU manager state file (Kubernetes: pkg/kubelet/cm/cpumanager/state). The kubelet refuses to start if the policy in it
    /// differs from the configured policy.
    /// </summary>
    private const string CpuManagerState = "/var/lib/kubelet/cpu_manager_state";

    /// <summary>Limits that Anza's documentation requires: LimitNOFILE and LimitMEMLOCK.</summary>
    private static readonly (string Name, ulong Least)[] s_validatorLimits =
    [
        ("RLIMIT_NOFILE", 1_000_000),
        ("RLIMIT_MEMLOCK", 2_000_000_000),
    ];

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "runtime.seccomp",
            "the default profile blocks io_uring, which validators need; pods with a missing profile do not start",
            JudgeSeccomp,
            folders: subject => subject.Intent.SeccompProfiles.Count > 0 ? [Profiles] : [],
            files: _ => [IoUring]
        ),
        new(
            "runtime.limits",
            "Agave needs 1,000,000 open files and 2 GB of locked memory; a container cannot raise its own limits",
            JudgeLimits,
            files: _ => [BaseSpec]
        ),
        new(
            "kubelet.cpumanager",
            "only the static policy gives a validator's pod exclusive CPUs; otherwise it shares them with all other pods",
            subject => [JudgeCpuManager(subject)],
            files: subject => subject.Intent.CpuManagerPolicy is null ? [] : [CpuManagerState]
        ),
        new("kubernetes.kubeprism", "Cilium's agent and kubelet use it to reach the Kubernetes API when a control plane fails", subject =>
            [JudgeKubePrism(subject)]
        ),
        new(
            "kubernetes.label",
            "pods and policies for validators select nodes by label; without it Cilium's policies do not protect the node",
            JudgeLabels
        ),
    ];

    /// <summary>Checks that the configured seccomp profiles exist, and that the kernel allows validators to use io_uring.</summary>
    private static IEnumerable<Verdict> JudgeSeccomp(NodeSubject subject)
    {
        foreach (var profile in subject.Intent.SeccompProfiles)
        {
            var there = subject.Folder(Profiles)?.Contains(profile) == true;
            yield return PassIf(
                there,
                $"{Profiles}/{profile}",
                there ? "present" : "missing",
                $"Talos creates it from the machine config: check '{subject.ControllerLogCommand}'",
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
            ? PassIf(level == "0", "0", level, "set the sysctl kernel.io_uring_disabled to 0", "io_uring")
            : subject.Unread(IoUring, Pass("0", "the kernel has no such switch", "io_uring"));
    }

    /// <summary>Checks the resource limits that containers start with.</summary>
    private static IEnumerable<Verdict> JudgeLimits(NodeSubject subject)
    {
        var wanted = subject.Intent.Limits.ToDictionary(limit => limit.Key, limit => ((ulong)Math.Max(0, limit.Value), Outcome.Failed));
        foreach (var (name, least) in subject.IsValidator ? s_validatorLimits : [])
        {
            wanted.TryAdd(name, (least, Outcome.Warning));
        }

        if (wanted.Count == 0)
        {
            yield return NotApplicable("no validator on this node, and no limits in the machine config");
            yield break;
        }

        if (subject.File(BaseSpec) is not { Text: { } text })
        {
            yield return subject.Unread(BaseSpec, NotApplicable($"{BaseSpec} does not exist"));
            yield break;
        }

        var live = ReadLimits(text);
        foreach (var (name, (least, otherwise)) in wanted)
        {
            var there = live.TryGetValue(name, out var soft);
            yield return PassIf(
                there && soft >= least,
                $"at least {least}",
                there ? soft.ToString(CultureInfo.InvariantCulture) : "containerd's default",
                "raise it with process.rlimits in a CRIBaseRuntimeSpecConfig (before Talos 1.14: machine.baseRuntimeSpecOverrides), "
                    + "or run the container privileged and raise it there",
                name,
                otherwise
            );
        }
    }

    /// <summary>Returns the soft limits by name; empty if the text is not an OCI spec.</summary>
    private static Dictionary<string, ulong> ReadLimits(string text) => LenientJson.Read(text, ReadLimits) ?? [];

    private static Dictionary<string, ulong> ReadLimits(LenientJson spec)
    {
        var limits = new Dictionary<string, ulong>(StringComparer.Ordinal);
        foreach (var limit in spec["process"]["rlimits"].Items)
        {
            if (limit["type"].Text is { } type && limit["soft"].Unsigned is { } soft)
            {
                limits[type] = soft;
            }
        }

        return limits;
    }

    /// <summary>Checks that kubelet runs with the configured CPU manager policy.</summary>
    private static Verdict JudgeCpuManager(NodeSubject subject)
    {
        if (subject.Intent.CpuManagerPolicy is not { } wanted)
        {
            return NotApplicable("the machine config uses kubelet's default");
        }

        var content = subject.File(CpuManagerState);
        return content.Text is { } text
            ? PassIf(
                ReadPolicy(text) == wanted,
                wanted,
                ReadPolicy(text) ?? "no policy: the file is damaged",
                $"run '{subject.SuggestServiceCommand("kubelet", "restart")}'; if that does not help, '{subject.SuggestReboot()}'"
            )
            : subject.Unread(
                CpuManagerState,
                Fail(wanted, "no state file from kubelet", $"check 'talosctl -n {subject.Node.Address} logs kubelet'")
            );
    }

    private static string? ReadPolicy(string text) => LenientJson.Read(text, state => state["policyName"].Text);

    /// <summary>Checks that KubePrism is healthy and listens on the configured port.</summary>
    private static Verdict JudgeKubePrism(NodeSubject subject)
    {
        if (subject.Intent.KubePrismPort is not { } port)
        {
            return NotApplicable("disabled in the machine config");
        }

        var wanted = string.Create(CultureInfo.InvariantCulture, $"healthy, on port {port}");
        if (subject.Detail.KubePrism is not { } seen)
        {
            return Fail(wanted, "not running", $"search for 'KubePrism' in '{subject.ControllerLogCommand}'");
        }

        var hasPort = seen.Host.EndsWith(string.Create(CultureInfo.InvariantCulture, $":{port}"), StringComparison.Ordinal);
        var health = seen.Healthy ? "healthy" : "not healthy";
        return PassIf(
            seen.Healthy && hasPort,
            wanted,
            $"{health}, on {seen.Host}",
            "no API server responds: check kube-apiserver on the control planes, and the network to them"
        );
    }

    /// <summary>Checks that the Kubernetes Node has the configured labels.</summary>
    private static IEnumerable<Verdict> JudgeLabels(NodeSubject subject)
    {
        if (subject.Intent.Labels.Count == 0 || subject.Detail.KubernetesLabels is not { } live)
        {
            yield return NotApplicable(
                subject.Intent.Labels.Count == 0 ? "the machine config has no labels" : "the node has no Node object yet"
            );
            yield break;
        }

        foreach (var (key, value) in subject.Intent.Labels)
        {
            var there = live.TryGetValue(key, out var got);
            yield return PassIf(
                there && got == value,
                value.Length == 0 ? "there" : value,
                there ? got! : "missing",
                "Talos sets it again by itself; the Kubernetes audit log shows who changed it",
                key
            );
        }
    }
}
