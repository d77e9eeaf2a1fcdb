using System.Text.Json;
using System.Text.RegularExpressions;
using Slipway.Core.Filter;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Compares the resources of rehearsed nodes with those of real Talos, by real talosctl: every field, type and value.</summary>
[Trait("Needs", "talosctl")]
public sealed partial class RecordedResourcesTests(RecordedMachines machines) : IClassFixture<RecordedMachines>
{
    /// <summary>Each recorded file, and the fields that depend on hardware or image; of these only the types must agree.</summary>
    /// <remarks>A field that ends with .* stands for each of its members.</remarks>
    private static readonly Dictionary<string, string> s_files = new()
    {
        ["controlplane/addresses"] = "priority",
        ["controlplane/etcdmember"] = "memberID",
        ["controlplane/machinestatus"] = "",
        ["controlplane/members"] = "nodeId",
        ["controlplane/nodestatus"] = "",
        ["controlplane/operatorspecs"] = "",
        ["controlplane/staticpodstatus"] = "image startedAt",
        ["maintenance/addresses"] = "",
        ["maintenance/cmdline"] = "cmdline",
        ["maintenance/discoveredvolumes"] = "size pretty_size probed_size",
        ["maintenance/disks"] = "size pretty_size bus_path model serial wwid symlinks",
        ["maintenance/links"] =
            "altNames hardwareAddr permanentAddr busPath driver driverVersion duplex port "
            + "product productID queueDisc speedMbit vendor vendorID",
        ["maintenance/machinestatus"] = "",
        ["maintenance/systeminformation"] = "manufacturer productName serialnumber uuid version",
        ["maintenance/timestatus"] = "",
        ["worker/bootedentry"] = "",
        ["worker/cmdline"] = "cmdline",
        ["worker/ethernetstatus-veth"] = "features.* port",
        ["worker/extensions"] = "author description",
        ["worker/kernelparamstatus"] = "default",
        ["worker/machinestatus"] = "",
        ["worker/services"] = "",
        ["worker/volumestatus"] = "partitionUUID uuid size prettySize",
    };

    public static TheoryData<string> Files => [.. s_files.Keys];

    [Fact]
    public void Every_recording_is_compared() =>
        Assert.Equal(
            s_files.Keys.Select(file => file + ".json"),
            RecordedFiles.Find("talos", "*.json").Select(file => Path.GetRelativePath(RecordedFiles.Locate("talos"), file))
        );

    [Theory]
    [MemberData(nameof(Files))]
    public async Task A_rehearsed_node_answers_as_the_recorded_one(string file)
    {
        var (state, type, loose) = (Path.GetDirectoryName(file)!, Path.GetFileName(file), s_files[file].Split(' '));

        // The recorded worker had the first version of the filter's extension.
        var recorded = Lines(Recordings.Read(state, type), loose)
            .ConvertAll(line =>
                line.Replace("version: String 0.1.0", $"version: String {FilterExtension.Version}", StringComparison.Ordinal)
            );
        var rehearsed = Lines(Recordings.Parse(await machines.GetAsync(state, type.Split('-')[0])), loose);

        Assert.NotEmpty(recorded);
        string[] differences =
        [
            .. recorded.Except(rehearsed).Select(line => "only recorded:  " + line),
            .. rehearsed.Except(recorded).Select(line => "only rehearsed: " + line),
        ];
        Assert.True(differences.Length == 0, string.Join('\n', differences));
    }

    [Theory]
    [InlineData("hostname")]
    [InlineData("extensions")]
    public async Task A_blank_machine_has_no_such_resource(string type) => Assert.Empty(await machines.GetAsync("maintenance", type));

    [Fact]
    public async Task The_kernel_arguments_of_Talos_itself_are_the_recorded_ones()
    {
        Assert.Equal(Own(Recordings.Read("worker", "cmdline")), Own(Recordings.Parse(await machines.GetAsync("worker", "cmdline"))));

        static IEnumerable<string> Own(List<JsonElement> resources) =>
            resources
                .Single()
                .GetProperty("spec")
                .GetProperty("cmdline")
                .GetString()!
                .Split(' ')
                .Where(argument => !AddedArgument().IsMatch(argument));
    }

    private List<string> Lines(List<JsonElement> resources, string[] loose) =>
        [
            .. resources
                .SelectMany(resource => Fields(resource, "", loose).Select(field => $"{resource.Metadata("id")} {field}"))
                .Select(line =>
                    Address().Replace(Link().Replace(line, "LINK"), NameAddress).Replace("worker1", "w1", StringComparison.Ordinal)
                )
                .Where(line => !OfOneMachine().IsMatch(line) && !NotRehearsed().IsMatch(line)),
        ];

    private string NameAddress(Match address) => address.Value == "10.5.0.10" || address.Value == machines.VirtualIp ? "VIP" : "ADDRESS";

    private static IEnumerable<string> Fields(JsonElement value, string path, string[] loose)
    {
        var keys = path.Split('.');
        var isLoose =
            path is ".metadata.created" or ".metadata.updated" or ".metadata.version"
            || (path.StartsWith(".spec.", StringComparison.Ordinal) && loose.Intersect([keys[^1], $"{keys[^2]}.*"]).Any());
        return value.ValueKind switch
        {
            _ when isLoose => [$"{path}: {value.ValueKind}"],
            JsonValueKind.Object => value.EnumerateObject().SelectMany(field => Fields(field.Value, $"{path}.{field.Name}", loose)),
            JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Fields(item, path + "[]", loose)).Append($"{path}: Array"),
            _ => [$"{path}: {value.ValueKind} {value}"],
        };
    }

    [GeneratedRegex("eth0|enp0s4|enp1s0f0np0")]
    private static partial Regex Link();

    [GeneratedRegex(@"10\.[05]\.0\.\d+|127\.(?!0\.0\.1\b)\d+\.\d+\.\d+|(?<=fe80::)[0-9a-f:]+")]
    private static partial Regex Address();

    /// <summary>
    /// The rehearsed NIC has a second port, firmware and a PCI id. The emulator ran without Talos' dashboard, and with a
    /// sysctl of its own. A container's veth has no rings and other kinds of channels, and its pods have links.
    /// </summary>
    [GeneratedRegex(@"^(enp1s0f1np1|veth|LINK .spec.(firmwareVersion|pciID|rings|channels)|dashboard|proc.sys.kernel.panic_on_oops)")]
    private static partial Regex OfOneMachine();

    /// <summary>What a rehearsal leaves out: who holds a virtual IP, the address of the host's DNS, and details of Node and pods.</summary>
    [GeneratedRegex(
        @"^LINK/VIP|addresses\[]: String VIP|^lo/169\.254\.116\.108|^cp1 .spec.(annotations|podCIDRs)|"
            + @"^kube-system/\S+ \S*\.(last(Probe|Transition)Time|lastState|"
            + "(allocatedR|r)esources|(container|image)ID|restartCount|user|volumeMounts|(host|pod)IPs|qosClass|startTime)"
    )]
    private static partial Regex NotRehearsed();

    /// <summary>The emulator's, and the profile's, which Talos' imager had put into the installer.</summary>
    [GeneratedRegex("^(console=|init_on_alloc=0|talos.dashboard|mitigations|nopti|isolcpus|irqaffinity|cpufreq)")]
    private static partial Regex AddedArgument();
}
