namespace Slipway.Talos.Connections;

/// <summary>
/// The deadline of each API call. A call to a method that is not listed fails. Streams have deadlines too, because a node can disappear
/// without closing the connection.
/// </summary>
public static class RpcDeadlines
{
    private static readonly TimeSpan s_quick = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_moderate = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_transfer = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_install = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan s_follow = TimeSpan.FromHours(1);

    private static readonly Dictionary<string, TimeSpan> s_table = new(StringComparer.Ordinal)
    {
        // The node validates and (outside maintenance mode) applies the config before it answers.
        ["/machine.MachineService/ApplyConfiguration"] = TimeSpan.FromMinutes(1),
        ["/machine.MachineService/GenerateClientConfiguration"] = s_quick,
        // The node waits up to 5 s for its NTP server.
        ["/machine.MachineService/Bootstrap"] = s_moderate,
        ["/machine.MachineService/EtcdMemberList"] = s_quick,
        ["/machine.MachineService/EtcdStatus"] = s_quick,
        ["/machine.MachineService/EtcdSnapshot"] = s_transfer,
        ["/machine.MachineService/EtcdRecover"] = s_transfer,
        ["/machine.MachineService/EtcdRemoveMemberByID"] = s_moderate,
        ["/machine.MachineService/EtcdLeaveCluster"] = s_long,
        ["/machine.MachineService/EtcdForfeitLeadership"] = s_moderate,
        ["/machine.MachineService/EtcdAlarmList"] = s_quick,
        ["/machine.MachineService/EtcdAlarmDisarm"] = s_quick,
        ["/machine.MachineService/EtcdDefragment"] = s_long,
        ["/machine.MachineService/Reboot"] = s_moderate,
        // Drains the node first, unless forced.
        ["/machine.MachineService/Shutdown"] = TimeSpan.FromMinutes(10),
        ["/machine.MachineService/Reset"] = TimeSpan.FromMinutes(10),
        ["/machine.MachineService/Rollback"] = s_moderate,
        ["/machine.MachineService/Upgrade"] = s_install,
        ["/machine.MachineService/MetaWrite"] = s_quick,
        ["/machine.MachineService/MetaDelete"] = s_quick,
        ["/machine.MachineService/ServiceList"] = s_quick,
        ["/machine.MachineService/ServiceRestart"] = s_long,
        ["/machine.MachineService/ServiceStart"] = s_long,
        ["/machine.MachineService/ServiceStop"] = s_long,
        ["/machine.MachineService/Restart"] = s_long,
        ["/machine.MachineService/Logs"] = s_follow,
        ["/machine.MachineService/LogsContainers"] = s_quick,
        ["/machine.MachineService/Dmesg"] = s_follow,
        ["/machine.MachineService/Events"] = s_follow,
        ["/machine.MachineService/Read"] = s_long,
        ["/machine.MachineService/Copy"] = s_transfer,
        ["/machine.MachineService/List"] = s_long,
        ["/machine.MachineService/DiskUsage"] = s_long,
        ["/machine.MachineService/Kubeconfig"] = s_moderate,
        ["/machine.MachineService/Version"] = s_quick,
        ["/machine.MachineService/Hostname"] = s_quick,
        ["/machine.MachineService/Mounts"] = s_quick,
        ["/machine.MachineService/NetworkDeviceStats"] = s_quick,
        ["/machine.MachineService/CPUInfo"] = s_quick,
        ["/machine.MachineService/Memory"] = s_quick,
        ["/machine.MachineService/LoadAvg"] = s_quick,
        ["/machine.MachineService/SystemStat"] = s_quick,
        ["/machine.MachineService/Processes"] = s_quick,
        ["/machine.MachineService/Containers"] = s_quick,
        ["/machine.MachineService/Stats"] = s_quick,
        ["/machine.MachineService/Netstat"] = s_quick,
        ["/machine.MachineService/ImageList"] = s_moderate,
        ["/machine.MachineService/ImagePull"] = s_transfer,
        ["/machine.LifecycleService/Install"] = s_install,
        ["/machine.LifecycleService/Upgrade"] = s_install,
        ["/machine.ImageService/List"] = s_moderate,
        ["/machine.ImageService/Pull"] = s_transfer,
        ["/machine.ImageService/Import"] = s_transfer,
        ["/machine.ImageService/Remove"] = s_moderate,
        ["/machine.ImageService/Verify"] = s_moderate,
        ["/machine.MDService/Destroy"] = s_transfer,
        ["/storage.StorageService/Disks"] = s_quick,
        ["/storage.StorageService/BlockDeviceWipe"] = s_transfer,
        ["/time.TimeService/Time"] = s_moderate,
        ["/time.TimeService/TimeCheck"] = s_moderate,
        ["/cluster.ClusterService/HealthCheck"] = s_install,
        ["/cosi.resource.State/Get"] = s_quick,
        ["/cosi.resource.State/List"] = s_moderate,
        ["/cosi.resource.State/Watch"] = s_follow,
    };

    /// <summary>
    /// Returns a method's deadline for a custom request timeout. Calls with the 10-second default get exactly that timeout; other calls get
    /// the longer of their default and that timeout.
    /// </summary>
    internal static TimeSpan ForMethod(string method, TimeSpan requestTimeout)
    {
        var usual = ForMethod(method);
        return usual != s_quick && usual > requestTimeout ? usual : requestTimeout;
    }

    /// <param name="method">Full gRPC name: <c>/machine.MachineService/Version</c>.</param>
    public static TimeSpan ForMethod(string method) =>
        s_table.TryGetValue(method, out var deadline)
            ? deadline
            : throw new InvalidOperationException($"{method} has no deadline; add it to the table");
}
