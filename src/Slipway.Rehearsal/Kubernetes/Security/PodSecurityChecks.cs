using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Security;

/// <summary>
/// The Pod Security Standards checks that pods in a rehearsal are likely to violate, with the messages and order of
/// k8s.io/pod-security-admission. Windows settings and annotations are not checked.
/// </summary>
internal static class PodSecurityChecks
{
    private static readonly string[] s_capabilities =
    [
        "AUDIT_WRITE",
        "CHOWN",
        "DAC_OVERRIDE",
        "FOWNER",
        "FSETID",
        "KILL",
        "MKNOD",
        "NET_BIND_SERVICE",
        "SETFCAP",
        "SETGID",
        "SETPCAP",
        "SETUID",
        "SYS_CHROOT",
    ];

    private static readonly string[] s_sysctls =
    [
        "kernel.shm_rmid_forced",
        "net.ipv4.ip_local_port_range",
        "net.ipv4.tcp_syncookies",
        "net.ipv4.ping_group_range",
        "net.ipv4.ip_unprivileged_port_start",
        "net.ipv4.ip_local_reserved_ports",
        "net.ipv4.tcp_keepalive_time",
        "net.ipv4.tcp_fin_timeout",
        "net.ipv4.tcp_keepalive_intvl",
        "net.ipv4.tcp_keepalive_probes",
        "net.ipv4.tcp_rmem",
        "net.ipv4.tcp_wmem",
    ];

    private static readonly string[] s_selinuxTypes = ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"];

    private static readonly string[] s_volumes =
    [
        "configMap",
        "csi",
        "downwardAPI",
        "emptyDir",
        "ephemeral",
        "persistentVolumeClaim",
        "projected",
        "secret",
    ];

    private static readonly string[][] s_handlers =
    [
        ["livenessProbe"],
        ["readinessProbe"],
        ["startupProbe"],
        ["lifecycle", "postStart"],
        ["lifecycle", "preStop"],
    ];

    /// <summary>Returns one message per violated rule, in the API server's order.</summary>
    public static IEnumerable<string> Violations(JsonNode? spec, bool isRestricted)
    {
        var containers = ((string[])["initContainers", "containers", "ephemeralContainers"]).SelectMany(kind => spec.Items(kind)).ToList();
        return (isRestricted ? Restricted(spec, containers) : Baseline(spec, containers)).OfType<string>();
    }

    private static IEnumerable<string?> Baseline(JsonNode? spec, List<JsonObject> containers) =>
        [
            AppArmor(spec, containers),
            Capabilities(containers, "non-default capabilities", s_capabilities),
            HostNamespaces(spec),
            Describe("hostPath volumes", "volume", spec.Items("volumes").Where(volume => volume["hostPath"] is not null), ""),
            HostPorts(containers),
            HostHandlers(containers),
            Privileged(containers),
            UnmaskedProc(containers),
            SeLinux(spec, containers),
            Seccomp(spec, containers),
            Sysctls(spec),
        ];

    private static IEnumerable<string?> Restricted(JsonNode? spec, List<JsonObject> containers) =>
        [
            AppArmor(spec, containers),
            HostNamespaces(spec),
            HostPorts(containers),
            HostHandlers(containers),
            Privileged(containers),
            SeLinux(spec, containers),
            Sysctls(spec),
            Containers(
                "allowPrivilegeEscalation != false",
                containers,
                container => Context(container, "allowPrivilegeEscalation") != "false",
                " must set securityContext.allowPrivilegeEscalation=false"
            ),
            Containers(
                "unrestricted capabilities",
                containers,
                container => !Names(container, "drop").Contains("ALL"),
                " must set securityContext.capabilities.drop=[\"ALL\"]"
            ) ?? Capabilities(containers, "unrestricted capabilities", ["NET_BIND_SERVICE"]),
            UnmaskedProc(containers),
            Describe(
                "restricted volume types",
                "volume",
                spec.Items("volumes").Where(volume => !s_volumes.Any(type => volume[type] is not null)),
                " uses a restricted volume type"
            ),
            Containers(
                "runAsNonRoot != true",
                containers,
                container => Inherited(spec, container, "runAsNonRoot") != "true",
                " must set securityContext.runAsNonRoot=true",
                "pod or "
            ),
            Root(spec, containers),
            Seccomp(spec, containers)
                ?? Containers(
                    "seccompProfile",
                    containers,
                    container => Inherited(spec, container, "seccompProfile") is null,
                    " must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"",
                    "pod or "
                ),
        ];

    private static string? UnmaskedProc(List<JsonObject> containers) =>
        Containers(
            "procMount",
            containers,
            container => container.Text("securityContext", "procMount") is not (null or "Default"),
            " must not set securityContext.procMount to \"Unmasked\""
        );

    private static string? Root(JsonNode? spec, List<JsonObject> containers) =>
        Setters(spec, containers, holder => Context(holder, "runAsUser") == "0") is { } setters
            ? $"runAsUser=0 ({setters} must not set runAsUser=0)"
            : null;

    /// <summary>Reports probes and lifecycle handlers that set a host, which makes the kubelet send requests to that host.</summary>
    private static string? HostHandlers(List<JsonObject> containers)
    {
        var users = containers.Where(container => HostsOf(container).Any()).ToList();
        var hosts = containers.SelectMany(HostsOf).Distinct().Order(StringComparer.Ordinal).ToList();
        var uses = users.Count == 1 ? "uses" : "use";
        var plural = hosts.Count == 1 ? "" : "s";
        return Describe("probe or lifecycle host", "container", users, $" {uses} probe or lifecycle host{plural} {Quoted(hosts)}");

        static IEnumerable<string> HostsOf(JsonObject container) =>
            from handler in s_handlers
            from kind in (string[])["httpGet", "tcpSocket"]
            let host = container.Text([.. handler, kind, "host"])
            where host is { Length: > 0 }
            select host;
    }

    private static string? Privileged(List<JsonObject> containers) =>
        Containers(
            "privileged",
            containers,
            container => Context(container, "privileged") == "true",
            " must not set securityContext.privileged=true"
        );

    private static string? HostNamespaces(JsonNode? spec)
    {
        var used = ((string[])["hostNetwork", "hostPID", "hostIPC"]).Where(name => spec.Flag(name)).Select(name => $"{name}=true").ToList();
        return used.Count == 0 ? null : $"host namespaces ({string.Join(", ", used)})";
    }

    private static string? HostPorts(List<JsonObject> containers)
    {
        var users = containers.Where(container => PortsOf(container).Any()).ToList();
        var ports = containers.SelectMany(PortsOf).Distinct().ToList();
        var uses = users.Count == 1 ? "uses" : "use";
        var plural = ports.Count == 1 ? "" : "s";
        return Describe("hostPort", "container", users, $" {uses} hostPort{plural} {string.Join(", ", ports)}");

        static IEnumerable<long> PortsOf(JsonObject container) =>
            container.Items("ports").Select(port => port.Number("hostPort") ?? 0).Where(port => port != 0);
    }

    private static string? Capabilities(List<JsonObject> containers, string reason, string[] allowed)
    {
        var bad = containers.SelectMany(container => Names(container, "add")).Except(allowed).Order(StringComparer.Ordinal).ToList();
        return Containers(
            reason,
            containers,
            container => Names(container, "add").Intersect(bad).Any(),
            $" must not include {Quoted(bad)} in securityContext.capabilities.add"
        );
    }

    private static string? Seccomp(JsonNode? spec, List<JsonObject> containers) =>
        Setters(spec, containers, holder => IsUnconfined(holder, "seccompProfile")) is { } setters
            ? $"seccompProfile ({setters} must not set securityContext.seccompProfile.type to \"Unconfined\")"
            : null;

    private static string? AppArmor(JsonNode? spec, List<JsonObject> containers) =>
        Setters(spec, containers, holder => IsUnconfined(holder, "appArmorProfile")) is { } setters
            ? $"forbidden AppArmor profile ({setters} must not set AppArmor profile type to \"Unconfined\")"
            : null;

    private static bool IsUnconfined(JsonNode? holder, string profile) => holder.Text("securityContext", profile, "type") == "Unconfined";

    private static string? SeLinux(JsonNode? spec, List<JsonObject> containers)
    {
        if (Setters(spec, containers, holder => IsForbidden(holder) || Sets(holder, "user") || Sets(holder, "role")) is not { } setters)
        {
            return null;
        }

        List<JsonNode?> holders = [spec, .. containers];
        var types = holders.Where(IsForbidden).Select(Type).Distinct().Order(StringComparer.Ordinal).ToList();
        string[] problems =
        [
            .. types.Count > 0 ? (string[])[$"type{(types.Count == 1 ? "" : "s")} {Quoted(types)}"] : [],
            .. ((string[])["user", "role"])
                .Where(field => holders.Any(holder => Sets(holder, field)))
                .Select(field => $"{field} may not be set"),
        ];
        return $"seLinuxOptions ({setters} set forbidden securityContext.seLinuxOptions: {string.Join("; ", problems)})";

        static string Type(JsonNode? holder) => holder.Text("securityContext", "seLinuxOptions", "type") ?? "";
        static bool IsForbidden(JsonNode? holder) => !s_selinuxTypes.Contains(Type(holder));
        static bool Sets(JsonNode? holder, string field) => holder.Text("securityContext", "seLinuxOptions", field) is { Length: > 0 };
    }

    private static string? Sysctls(JsonNode? spec)
    {
        var bad = spec.Items("securityContext", "sysctls").Select(sysctl => sysctl.Text("name") ?? "").Except(s_sysctls).ToList();
        return bad.Count == 0 ? null : $"forbidden sysctls ({string.Join(", ", bad)})";
    }

    /// <returns>The offenders, such as <c>pod and containers "a", "b"</c>; null if there are none.</returns>
    private static string? Setters(JsonNode? spec, List<JsonObject> containers, Func<JsonNode?, bool> isBad)
    {
        var bad = containers.Where(isBad).Select(container => container.Text("name") ?? "").ToList();
        List<string> setters = [];
        if (isBad(spec))
        {
            setters.Add("pod");
        }

        if (bad.Count > 0)
        {
            setters.Add($"container{(bad.Count == 1 ? "" : "s")} {Quoted(bad)}");
        }

        return setters.Count == 0 ? null : string.Join(" and ", setters);
    }

    private static string? Containers(
        string reason,
        List<JsonObject> containers,
        Func<JsonObject, bool> isBad,
        string detail,
        string before = ""
    ) => Describe(reason, "container", containers.Where(isBad), detail, before);

    private static string? Describe(string reason, string kind, IEnumerable<JsonObject> bad, string detail, string before = "")
    {
        var names = bad.Select(item => item.Text("name") ?? "").ToList();
        return names.Count == 0 ? null : $"{reason} ({before}{kind}{(names.Count == 1 ? "" : "s")} {Quoted(names)}{detail})";
    }

    private static string? Context(JsonNode? holder, string field) => holder.At("securityContext", field)?.ToJsonString();

    /// <summary>Returns a container's securityContext setting, falling back to the pod's.</summary>
    private static string? Inherited(JsonNode? spec, JsonObject container, string field) =>
        Context(container, field) ?? Context(spec, field);

    private static IEnumerable<string> Names(JsonObject container, string list) => container.Texts("securityContext", "capabilities", list);

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"\"{name}\""));
}
