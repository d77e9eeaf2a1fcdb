namespace Slipway.MachineConfig.Validation.Expressions;

/// <summary>
/// The names available to an expression. Based on pkg/machinery/cel/celenv and the messages in pkg/machinery/api/resource/definitions.
/// </summary>
/// <param name="Result">Required result type.</param>
internal sealed record ExpressionScope(CelType Result, string Example, IReadOnlyDictionary<string, CelType> Variables)
{
    private static readonly CelType s_pressure = new("map", CelType.Double);
    private static readonly CelType s_optional = new("optional", CelType.Uint);

    private static readonly Dictionary<string, IReadOnlyDictionary<string, CelType>> s_fields = new()
    {
        ["disk"] = Fields(
            (CelType.Uint, "size io_size sector_size"),
            (CelType.Bool, "readonly rotational cdrom"),
            (CelType.List, "secondary_disks symlinks"),
            (CelType.String, "model serial modalias wwid bus_path sub_system transport dev_path pretty_size uuid firmware_version")
        ),
        ["volume"] = Fields(
            (CelType.Uint, "size sector_size io_size block_size filesystem_block_size probed_size partition_index offset"),
            (
                CelType.String,
                "name uuid label partition_uuid partition_type partition_label type device_path parent dev_path parent_dev_path pretty_size"
            )
        ),
        ["link"] = Fields(
            (CelType.Uint, "index link_index flags mtu master_index"),
            (CelType.Int, "type operational_state speed_megabits port duplex"),
            (CelType.Bytes, "hardware_addr broadcast_addr permanent_addr"),
            (CelType.Bool, "link_state"),
            (CelType.List, "alt_names"),
            (CelType.Any, "vlan bridge_master bond_master wireguard vrf_master veth"),
            (
                CelType.String,
                "queue_disc kind slave_kind bus_path pciid driver driver_version firmware_version product_id vendor_id product vendor alias"
            )
        ),
    };

    private static readonly (CelType, string) s_units = (CelType.Uint, "KiB MiB GiB TiB PiB EiB kB MB GB TB PB EB");
    private static readonly (CelType, string) s_classes = (CelType.Int, "Besteffort Burstable Guaranteed Podruntime System");

    public static ExpressionScope Disk { get; } =
        new(CelType.Bool, "disk.transport == 'nvme'", Fields(s_units, (new CelType("disk"), "disk"), (CelType.Bool, "system_disk")));

    public static ExpressionScope Volume { get; } =
        new(
            CelType.Bool,
            "volume.partition_label == 'DATA'",
            Fields(s_units, (new CelType("volume"), "volume"), (new CelType("disk"), "disk"))
        );

    public static ExpressionScope Link { get; } = new(CelType.Bool, "link.driver == 'mlx5_core'", Fields((new CelType("link"), "link")));

    public static ExpressionScope OomTrigger { get; } =
        new(
            CelType.Bool,
            "memory_full_avg10 > 12.0",
            Fields(
                s_units,
                s_classes,
                (CelType.Duration, "time_since_trigger"),
                (CelType.Double, Names("memory_some_ memory_full_ d_memory_some_ d_memory_full_", "avg10 avg60 avg300 total")),
                (s_pressure, Names("qos_memory_some_ qos_memory_full_ d_qos_memory_some_ d_qos_memory_full_", "avg10 avg60 avg300 total")),
                (s_pressure, Names("qos_memory_ d_qos_memory_", "current peak max"))
            )
        );

    public static ExpressionScope OomRanking { get; } =
        new(
            CelType.Double,
            "memory_max.hasValue() ? 0.0 : 1.0",
            Fields(
                s_units,
                s_classes,
                (s_optional, "memory_max memory_current memory_peak"),
                (CelType.String, "path"),
                (CelType.Int, "class")
            )
        );

    /// <summary>Returns the type of a field; null when the object has no such field.</summary>
    public static CelType? Field(CelType type, string name) =>
        type.Name == "map" ? type.Element
        : s_fields.TryGetValue(type.Name, out var fields) ? fields.GetValueOrDefault(name)
        : type == CelType.Any ? CelType.Any
        : null;

    private static Dictionary<string, CelType> Fields(params (CelType Type, string Names)[] groups) =>
        groups
            .SelectMany(group => group.Names.Split(' ').Select(name => (name, group.Type)))
            .ToDictionary(pair => pair.name, pair => pair.Type, StringComparer.Ordinal);

    private static string Names(string beginnings, string ends) =>
        string.Join(' ', beginnings.Split(' ').SelectMany(beginning => ends.Split(' ').Select(end => beginning + end)));
}
