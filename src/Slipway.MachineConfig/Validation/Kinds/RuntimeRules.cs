using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates machine runtime documents, following pkg/machinery/config/types/runtime.</summary>
internal static class RuntimeRules
{
    private static readonly TimeSpan s_shortestWatchdog = TimeSpan.FromSeconds(10);

    private static readonly TextFormat s_variable = new(
        "a variable's name",
        "letters, digits and '_'",
        "^[A-Za-z_][A-Za-z0-9_]*$",
        "HTTP_PROXY"
    );

    /// <summary>Paths in /etc that Talos writes itself: files, and folders that end with '/'.</summary>
    private static readonly string[] s_ownFiles =
    [
        "resolv.conf",
        "hosts",
        "machine-id",
        "extensions.yaml",
        "localtime",
        "os-release",
        "xattr.conf",
        "apparmor.d/",
        "apparmor/",
        "ca-certificates/",
        "cni/",
        "cri/",
        "iscsi/",
        "kubernetes/",
        "lvm/",
        "nvme/",
        "pki/",
        "selinux/",
        "ssl/",
    ];

    /// <summary>Validates a fragment of containerd's configuration.</summary>
    public static void Customization(ConfigValue customization)
    {
        customization.Require("name");
        customization["name"].MustBe(KubernetesFormats.Key);
        if (customization["name"].Text == "customization")
        {
            customization["name"].Error("Talos reserves this name for the legacy customization file", "another name");
        }
    }

    public static void Environment(ConfigValue environment)
    {
        foreach (var (name, value) in environment["variables"].Entries.Where(entry => !s_variable.IsValid(entry.Key)))
        {
            value.Error($"'{name}' is not {s_variable.Name}", s_variable.Expected);
        }
    }

    public static void EtcFile(ConfigValue file)
    {
        file.Require("name");
        var path = file["name"].Text;
        if (path.StartsWith('.') || path.StartsWith('/') || path.Split('/').Contains(".."))
        {
            file["name"].Error($"'{path}' is not a path in /etc", "a path below /etc, without /etc/");
        }
        else if (
            s_ownFiles.FirstOrDefault(own => own.EndsWith('/') ? $"{path}/".StartsWith(own, StringComparison.Ordinal) : path == own) is
            { } owned
        )
        {
            file["name"].Error($"Talos writes /etc/{owned} itself", "another file");
        }
    }

    public static void EventSink(ConfigValue sink)
    {
        sink.Require("endpoint");
        ValueChecks.HostAndPort(sink["endpoint"]);
    }

    public static void ExtensionService(ConfigValue service)
    {
        service.Require("name");
        if (service["configFiles"].HasNothing && service["environment"].HasNothing)
        {
            service.Error("nothing is configured", "configFiles or environment");
        }

        foreach (var file in service["configFiles"].Items)
        {
            file.Require("content", "mountPath");
        }
    }

    public static void KmsgLog(ConfigValue log)
    {
        log.Require("name", "url");
        UrlParts.CheckScheme(log["url"], "tcp", "udp");
        var url = UrlParts.Parse(log["url"].Text);
        if (!log["url"].IsEmpty && (url.Port.Length == 0 || url.Path is not ("" or "/")))
        {
            log["url"].Error("a URL without a port, or with a path", "a URL such as udp://10.0.0.5:514");
        }
    }

    public static void OutOfMemory(ConfigValue oom)
    {
        CelExpressions.Check(oom["triggerExpression"], ExpressionScope.OomTrigger);
        CelExpressions.Check(oom["cgroupRankingExpression"], ExpressionScope.OomRanking);
        ValueChecks.NotNegative(oom["sampleInterval"]);
    }

    /// <summary>Validates a SysctlConfig or SysfsConfig document: every setting must have a name.</summary>
    public static void Parameters(ConfigValue document)
    {
        foreach (var (_, value) in document["params"].Entries.Where(entry => entry.Key.Length == 0))
        {
            value.Error("a value without a name", "the name of a setting");
        }
    }

    public static void UnattendedInstall(ConfigValue install)
    {
        install["provisioning"]["diskSelector"].Require("match");
        CelExpressions.Check(install["provisioning"]["diskSelector"]["match"], ExpressionScope.Disk);
    }

    public static void Watchdog(ConfigValue watchdog)
    {
        watchdog.Require("device");
        ValueChecks.AtLeast(watchdog["timeout"], s_shortestWatchdog);
    }
}
