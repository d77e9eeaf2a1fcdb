using System.Collections.Frozen;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// The roles allowed for each method (Talos internal/app/machined/pkg/system/services/machined.go). Unlisted methods require the admin
/// role.
/// </summary>
internal static class CallPolicy
{
    public const string Admin = "os:admin";
    public const string Operator = "os:operator";
    public const string Reader = "os:reader";
    public const string EtcdBackup = "os:etcd:backup";
    public const string MetaWriter = "os:meta:writer";
    public const string ImageVerifier = "os:image:verifier";

    private static readonly FrozenDictionary<string, string[]> s_extra = new Dictionary<string, string[]>
    {
        // The handler checks the role itself, because any client may apply a config in maintenance mode.
        ["ApplyConfiguration"] = [Reader, Operator],
        ["Reboot"] = [Operator],
        ["Restart"] = [Operator],
        ["Shutdown"] = [Operator],
        ["ServiceStart"] = [Operator],
        ["ServiceStop"] = [Operator],
        ["ServiceRestart"] = [Operator],
        ["ImagePull"] = [Operator],
        ["ImageService/Pull"] = [Operator],
        ["EtcdSnapshot"] = [Operator, EtcdBackup],
        ["EtcdStatus"] = [EtcdBackup],
        ["EtcdMemberList"] = [EtcdBackup],
        ["EtcdAlarmList"] = [EtcdBackup],
        ["EtcdAlarmDisarm"] = [Operator],
        ["EtcdDefragment"] = [Operator],
        ["MetaWrite"] = [MetaWriter],
        ["MetaDelete"] = [MetaWriter],
        ["ImageService/Verify"] = [Operator, Reader, ImageVerifier],
    }.ToFrozenDictionary();

    private static readonly FrozenSet<string> s_readers = new[]
    {
        "Version",
        "Hostname",
        "ServiceList",
        "Mounts",
        "NetworkDeviceStats",
        "CPUInfo",
        "Memory",
        "LoadAvg",
        "SystemStat",
        "Processes",
        "Containers",
        "Stats",
        "Netstat",
        "DiskUsage",
        "EtcdAlarmList",
        "EtcdMemberList",
        "EtcdStatus",
        "Logs",
        "LogsContainers",
        "Dmesg",
        "Events",
        "List",
        "ImageList",
        "Disks",
        "Time",
        "TimeCheck",
        "HealthCheck",
        "ImageService/List",
        "State/Get",
        "State/List",
        "State/Watch",
    }.ToFrozenSet();

    /// <summary>The methods, besides read-only ones, that any client may call in maintenance mode since Talos 1.13.</summary>
    private static readonly FrozenSet<string> s_inMaintenance = new[]
    {
        "ApplyConfiguration",
        "BlockDeviceWipe",
        "MDService/Destroy",
    }.ToFrozenSet();

    /// <summary>
    /// The methods that Talos 1.12 and older serve in maintenance mode to clients that do not connect through SideroLink.
    /// </summary>
    private static readonly FrozenSet<string> s_inOldMaintenance = new[]
    {
        "ApplyConfiguration",
        "Disks",
        "BlockDeviceWipe",
        "State/Get",
        "State/List",
        "State/Watch",
    }.ToFrozenSet();

    public static bool IsServedInOldMaintenance(string service, string method) => s_inOldMaintenance.Contains(Key(service, method));

    public static bool IsOpenInMaintenance(string service, string method) => s_inMaintenance.Contains(Key(service, method));

    public static bool IsAllowed(string service, string method, IReadOnlyList<string> roles)
    {
        var key = Key(service, method);
        return roles.Contains(Admin)
            || (s_readers.Contains(key) && (roles.Contains(Reader) || roles.Contains(Operator)))
            || (s_extra.TryGetValue(key, out var others) && others.Any(roles.Contains));
    }

    /// <summary>Returns a method's table key. The key includes the service if its method names could clash with MachineService's.</summary>
    private static string Key(string service, string method) =>
        service switch
        {
            "machine.ImageService" => "ImageService/" + method,
            "machine.LifecycleService" => "LifecycleService/" + method,
            "machine.MDService" => "MDService/" + method,
            "cosi.resource.State" => "State/" + method,
            _ => method,
        };
}
