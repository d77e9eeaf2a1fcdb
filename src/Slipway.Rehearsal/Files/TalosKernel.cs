using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Files;

/// <summary>The kernel arguments and sysctls that each Talos release sets by itself.</summary>
internal static class TalosKernel
{
    /// <summary>
    /// The default kernel arguments, with the range of minor versions that set each (Talos: pkg/machinery/kernel, DefaultArgs).
    /// </summary>
    private static readonly (string Argument, int Since, int Until)[] s_allArguments =
    [
        ("talos.platform=metal", 0, int.MaxValue),
        ("console=tty0", 0, int.MaxValue),
        ("init_on_alloc=1", 0, 13),
        ("slab_nomerge", 0, int.MaxValue),
        ("pti=on", 0, int.MaxValue),
        ("consoleblank=0", 0, int.MaxValue),
        ("nvme_core.io_timeout=4294967295", 0, 13),
        ("printk.devkmsg=on", 0, int.MaxValue),
        ("ima_template=ima-ng", 0, 10),
        ("ima_appraise=fix", 0, 10),
        ("ima_hash=sha512", 0, 10),
        ("selinux=1", 0, int.MaxValue),
        ("module.sig_enforce=1", 12, int.MaxValue),
        ("proc_mem.force_override=never", 13, int.MaxValue),
    ];

    /// <summary>
    /// Each sysctl with Talos' value, the kernel's default and the first minor version that sets it (pkg/kernel/kspp;
    /// kernel_param_defaults.go).
    /// </summary>
    private static readonly (string Key, string Value, string Default, int Since)[] s_allSysctls =
    [
        ("dev.tty.ldisc_autoload", "0", "1", 12),
        ("dev.tty.legacy_tiocsti", "0", "0", 12),
        ("fs.aio-max-nr", "1048576", "65536", 0),
        ("fs.inotify.max_user_instances", "8192", "128", 0),
        ("fs.protected_fifos", "2", "0", 12),
        ("fs.protected_hardlinks", "1", "1", 12),
        ("fs.protected_regular", "2", "0", 12),
        ("fs.protected_symlinks", "1", "1", 12),
        ("fs.suid_dumpable", "0", "0", 12),
        ("kernel.ctrl-alt-del", "0", "1", 13),
        ("kernel.dmesg_restrict", "1", "1", 0),
        ("kernel.kptr_restrict", "2", "0", 0),
        ("kernel.panic", "10", "0", 0),
        ("kernel.perf_event_paranoid", "3", "3", 0),
        ("kernel.pid_max", "262144", "32768", 0),
        ("kernel.randomize_va_space", "2", "2", 12),
        ("kernel.unprivileged_bpf_disabled", "1", "2", 0),
        ("kernel.yama.ptrace_scope", "2", "0", 0),
        ("net.bridge.bridge-nf-call-ip6tables", "1", "1", 0),
        ("net.bridge.bridge-nf-call-iptables", "1", "1", 0),
        ("net.core.bpf_jit_harden", "2", "0", 0),
        ("net.ipv4.conf.all.send_redirects", "0", "1", 14),
        ("net.ipv4.conf.default.send_redirects", "0", "1", 14),
        ("net.ipv4.icmp_echo_ignore_broadcasts", "1", "1", 12),
        ("net.ipv4.icmp_ignore_bogus_error_responses", "1", "1", 12),
        ("net.ipv4.ip_forward", "1", "0", 0),
        ("net.ipv4.ip_local_reserved_ports", "50000,50001", "", 0),
        ("net.ipv4.tcp_keepalive_intvl", "60", "75", 0),
        ("net.ipv4.tcp_keepalive_time", "600", "7200", 0),
        ("net.ipv6.conf.default.accept_ra", "2", "1", 0),
        ("net.ipv6.conf.default.forwarding", "1", "0", 0),
        ("user.max_user_namespaces", "0", "23257", 0),
        ("vm.overcommit_memory", "1", "0", 0),
        ("vm.unprivileged_userfaultfd", "0", "0", 12),
    ];

    public static IEnumerable<string> Arguments(ReleaseVersion talos) =>
        s_allArguments.Where(entry => entry.Since <= talos.Minor && talos.Minor <= entry.Until).Select(entry => entry.Argument);

    public static Dictionary<string, string> Sysctls(ReleaseVersion talos) =>
        s_allSysctls.Where(entry => entry.Since <= talos.Minor).ToDictionary(entry => entry.Key, entry => entry.Value);

    /// <summary>Returns the kernel's default for a sysctl that Talos changes; null for any other sysctl.</summary>
    public static string? Default(string key) => Array.Find(s_allSysctls, entry => entry.Key == key).Default;
}
