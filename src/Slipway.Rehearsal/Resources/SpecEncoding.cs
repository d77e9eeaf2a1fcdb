using System.Globalization;
using System.Net;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Slipway.MachineConfig.Formats;
using Slipway.Rehearsal.Configs;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Resources;

/// <summary>
/// Converts a spec from YAML to protobuf (Talos: api/resource/definitions). <c>talosctl get</c> and Slipway read the YAML, but
/// <c>dashboard</c> and <c>upgrade-k8s</c> read protobuf. Only the types and fields that those two commands use are converted.
/// </summary>
internal static class SpecEncoding
{
    private static readonly string[] s_machineTypes = ["unknown", "init", "controlplane", "worker"];

    private static readonly string[] s_stages =
    [
        "unknown",
        "booting",
        "installing",
        "maintenance",
        "running",
        "rebooting",
        "shutting down",
        "resetting",
        "upgrading",
    ];

    private static readonly Dictionary<ResourceType, Field[]> s_specs = new()
    {
        [ResourceTypes.MachineType] = [new(1, "", Choice(s_machineTypes))],
        [ResourceTypes.MachineStatus] =
        [
            new(1, "stage", Choice(s_stages)),
            new(
                2,
                "status",
                Message(new(1, "ready", Flag), new(2, "unmetConditions", Message(new(1, "name", Text), new(2, "reason", Text))))
            ),
        ],
        [ResourceTypes.SecurityState] =
        [
            new(1, "secureBoot", Flag),
            new(5, "bootedWithUKI", Flag),
            new(7, "moduleSignatureEnforced", Flag),
        ],
        [ResourceTypes.SystemInformation] = InOrder(Text, "manufacturer", "productName", "version", "serialnumber", "uuid", "wakeUpType"),
        [ResourceTypes.NetworkStatus] = InOrder(Flag, "addressReady", "connectivityReady", "hostnameReady", "etcFilesReady"),
        [ResourceTypes.HostnameStatus] = InOrder(Text, "hostname", "domainname"),
        [ResourceTypes.NodeAddress] = InOrder(Prefix, "addresses"),
        [ResourceTypes.MetaKey] = InOrder(Text, "value"),
        [ResourceTypes.Diagnostic] = InOrder(Text, "message", "details"),
        [ResourceTypes.Service] = InOrder(Flag, "running", "healthy", "unknown"),
        [ResourceTypes.ClusterInfo] = InOrder(Text, "clusterId", "clusterName"),
        [ResourceTypes.OsRoot] = InOrder(Message(InOrder(Base64, "crt", "key")), "issuingCA"),
        [ResourceTypes.Member] =
        [
            new(1, "nodeId", Text),
            new(2, "addresses", Prefix),
            new(3, "hostname", Text),
            new(4, "machineType", Choice(s_machineTypes)),
            new(5, "operatingSystem", Text),
        ],
        [ResourceTypes.StaticPod] = InOrder(Tree, ""),
        [ResourceTypes.StaticPodStatus] = InOrder(Tree, ""),
        [ResourceTypes.KubeletSpec] = [new(1, "image", Text), new(4, "expectedNodename", Text), new(5, "config", Tree)],
        [ResourceTypes.ExtraManifestsConfig] = [new(1, "extraManifests", Message(new(1, "name", Text), new(3, "priority", Text)))],
        [ResourceTypes.ManifestStatus] = InOrder(Text, "manifestsApplied"),
        [ResourceTypes.ApiServerConfig] = InOrder(Text, "image"),
        [ResourceTypes.ControllerManagerConfig] = [new(1, "enabled", Flag), new(2, "image", Text)],
        [ResourceTypes.SchedulerConfig] = [new(1, "enabled", Flag), new(2, "image", Text)],
    };

    private delegate byte[] Encoder(int number, YamlNode value);

    public static ResourceBody AddProto(ResourceType type, ResourceBody body)
    {
        if (!s_specs.TryGetValue(type, out var fields))
        {
            return body;
        }

        var yaml = new YamlStream();
        yaml.Load(new StringReader(body.Yaml));
        return body with { Proto = Encode(fields, yaml.Documents[0].RootNode) };
    }

    private static byte[] Encode(Field[] fields, YamlNode parent) =>
        [
            .. fields.SelectMany(field =>
                (field.Key.Length == 0 ? parent : parent.At(field.Key)) switch
                {
                    null => [],
                    YamlSequenceNode items => items.SelectMany(item => field.Encode(field.Number, item)),
                    var value => field.Encode(field.Number, value),
                }
            ),
        ];

    /// <summary>Creates a field for each YAML key, numbered from 1. All the fields use the same encoder.</summary>
    private static Field[] InOrder(Encoder encode, params string[] keys) =>
        [.. keys.Select((key, index) => new Field(index + 1, key, encode))];

    private static byte[] Text(int number, YamlNode value) => ProtoFields.Text(number, value.TextAt() ?? "");

    private static byte[] Base64(int number, YamlNode value) =>
        ProtoFields.Bytes(number, Base64Text.ToBytes(value.TextAt() ?? "") ?? throw new FormatException($"field {number} is not base64"));

    private static byte[] Flag(int number, YamlNode value) => ProtoFields.Number(number, value.FlagAt() ? 1 : 0);

    private static Encoder Choice(string[] names) => (number, value) => ProtoFields.Number(number, Array.IndexOf(names, value.TextAt()));

    private static Encoder Message(params Field[] fields) => (number, value) => ProtoFields.Bytes(number, Encode(fields, value));

    /// <summary>Encodes an IP address with an optional prefix length.</summary>
    private static byte[] Prefix(int number, YamlNode value)
    {
        var parts = value.TextAt()!.Split('/');
        var length = parts is [_, var bits] ? ProtoFields.Number(2, int.Parse(bits, CultureInfo.InvariantCulture)) : [];
        return ProtoFields.Bytes(number, [.. ProtoFields.Bytes(1, IPAddress.Parse(parts[0]).GetAddressBytes()), .. length]);
    }

    private static byte[] Tree(int number, YamlNode value) => ProtoFields.Bytes(number, ToValue(value).StructValue.ToByteArray());

    private static Value ToValue(YamlNode node) =>
        node switch
        {
            YamlMappingNode map => Value.ForStruct(
                new Struct { Fields = { map.Children.ToDictionary(pair => pair.Key.TextAt() ?? "", pair => ToValue(pair.Value)) } }
            ),
            YamlSequenceNode items => Value.ForList([.. items.Select(ToValue)]),
            YamlScalarNode { Style: ScalarStyle.Plain, Value: "true" or "false" } => Value.ForBool(node.FlagAt()),
            _ => Value.ForString(node.TextAt() ?? ""),
        };

    /// <param name="Key">The YAML key; empty for the whole spec.</param>
    private sealed record Field(int Number, string Key, Encoder Encode);
}
