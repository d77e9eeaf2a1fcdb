using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.Machines.Tests.Settings;
using YamlDotNet.RepresentationModel;

namespace Slipway.Machines.Tests.Validators;

/// <summary>
/// One container of a pod as the OCI configuration that containerd makes of it (containerd: internal/cri/server/container_create.go): on
/// top of the base spec that Talos writes, with the seccomp profile from kubelet's folder and the CPUs that kubelet's static policy gives.
/// </summary>
internal static class PodContainer
{
    /// <summary>Where images are unpacked, and where the Secret's files are.</summary>
    public const string Root = "/run/image";

    public const string Secret = "/run/secret";

    /// <param name="pod">Its spec.</param>
    /// <param name="container">One of its containers. With a fraction of a CPU it runs on the housekeeping CPUs.</param>
    public static JsonObject Spec(TunedNode node, JsonNode pod, JsonNode container)
    {
        var (security, limits) = (container["securityContext"]!, container["resources"]!["limits"]!);
        var layout = node.Spec.Layout!.Cpus!;
        var cpus = layout.Housekeeping;
        if (limits["cpu"]!.AsValue().TryGetValue(out int whole))
        {
            Assert.InRange(whole, 1, layout.Workload.Count - 1);
            cpus = new CpuSet(layout.Workload.Cpus.Take(whole));
        }

        Assert.True((bool)pod["hostNetwork"]!);
        return new JsonObject
        {
            ["ociVersion"] = "1.0.2",
            ["process"] = new JsonObject
            {
                ["user"] = new JsonObject { ["uid"] = (int)pod["securityContext"]!["runAsUser"]!, ["gid"] = 0 },
                ["args"] = new JsonArray([.. Texts(container["command"]), .. Texts(container["args"])]),
                ["env"] = new JsonArray("PATH=/bin"),
                ["cwd"] = "/",
                ["rlimits"] = node.Limits,
                ["capabilities"] = Capabilities(security["capabilities"]!),
                ["noNewPrivileges"] = !(bool)security["allowPrivilegeEscalation"]!,
            },
            ["root"] = new JsonObject { ["path"] = Root },
            ["mounts"] = new JsonArray([
                Mount("proc", "/proc", "proc", "nosuid", "noexec", "nodev"),
                .. container["volumeMounts"]!.AsArray().Select(mount => Volume(pod, mount!)),
            ]),
            ["linux"] = new JsonObject
            {
                // No network of its own.
                ["namespaces"] = new JsonArray([
                    .. ((string[])["pid", "mount", "ipc", "uts"]).Select(type => new JsonObject { ["type"] = type }),
                ]),
                ["cgroupsPath"] = "/kubepods/validator",
                ["resources"] = new JsonObject
                {
                    ["cpu"] = new JsonObject { ["cpus"] = cpus.ToString() },
                    ["memory"] = new JsonObject { ["limit"] = Bytes((string)limits["memory"]!) },
                },
                ["seccomp"] = SeccompProfile(node, (string)security["seccompProfile"]!["localhostProfile"]!),
                ["maskedPaths"] = new JsonArray("/proc/kcore"),
                ["readonlyPaths"] = new JsonArray("/proc/sys"),
            },
        };
    }

    private static JsonObject Volume(JsonNode pod, JsonNode mount)
    {
        var volume = pod["volumes"]!.AsArray().Single(volume => (string)volume!["name"]! == (string)mount["name"]!)!;
        var source = volume["hostPath"] is { } host ? (string)host["path"]! : Secret;
        return Mount(source, (string)mount["mountPath"]!, "bind", "rbind", mount["readOnly"] is null ? "rw" : "ro");
    }

    private static JsonObject Capabilities(JsonNode capabilities)
    {
        Assert.Equal("ALL", (string)capabilities["drop"]!.AsArray().Single()!);
        JsonArray Added() => new([.. Texts(capabilities["add"]).Select(name => (JsonNode)$"CAP_{name}")]);
        return new JsonObject
        {
            ["bounding"] = Added(),
            ["effective"] = Added(),
            ["permitted"] = Added(),
        };
    }

    /// <summary>The value of machine.seccompProfiles, which Talos writes as JSON.</summary>
    private static JsonNode SeccompProfile(TunedNode node, string path)
    {
        var config = MachineConfigText.Parse("config", node.Desired.Configs[node.Spec.Name].Reveal(), new List<Diagnostic>());
        var machine = (YamlMappingNode)config.Single(document => document.IsLegacy).Root.Children["machine"];
        var profile = ((YamlSequenceNode)machine.Children["seccompProfiles"])
            .Cast<YamlMappingNode>()
            .Single(profile => $"profiles/{profile.Children["name"]}" == path);
        return Json(profile.Children["value"]);
    }

    private static JsonNode Json(YamlNode node) =>
        node switch
        {
            YamlMappingNode map => new JsonObject(
                map.Children.Select(pair => KeyValuePair.Create(pair.Key.ToString(), (JsonNode?)Json(pair.Value)))
            ),
            YamlSequenceNode list => new JsonArray([.. list.Select(Json)]),
            _ => JsonValue.Create(node.ToString()),
        };

    private static JsonObject Mount(string source, string destination, string type, params string[] options) =>
        new()
        {
            ["source"] = source,
            ["destination"] = destination,
            ["type"] = type,
            ["options"] = new JsonArray([.. options.Select(option => (JsonNode)option)]),
        };

    private static IEnumerable<JsonNode> Texts(JsonNode? list) => list?.AsArray().Select(item => item!.DeepClone()) ?? [];

    private static long Bytes(string quantity) => long.Parse(quantity[..^2], CultureInfo.InvariantCulture) << 20;
}
