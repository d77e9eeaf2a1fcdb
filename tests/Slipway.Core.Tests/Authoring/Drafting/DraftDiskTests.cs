using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Authoring.Drafting;

public sealed class DraftDiskTests
{
    private static readonly DiskObservation s_system = new("/dev/sda", "SYSTEM1", null, "SSD", 400_000_000_000, true, false);
    private static readonly DiskObservation s_first = new("/dev/nvme1n1", "DATA1", null, "SSD", 480_000_000_000, false, false);
    private static readonly DiskObservation s_second = s_first with { Device = "/dev/nvme2n1", Serial = "DATA2" };

    [Fact]
    public void Used_data_disks_are_listed_with_the_commands_that_wipe_them()
    {
        var gap = Assert.Single(
            DraftBlockers.Find(Draft(NodeMode.Maintenance, s_first with { Content = "lvm2-pv" }, s_second with { Content = "xfs" }))
        );

        Assert.Matches("nvme1n1.*lvm2-pv.*nvme2n1.*xfs", gap.Message);
        Assert.Contains("'talosctl -n 10.0.0.101 wipe disk nvme1n1 --insecure'", gap.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("sda", gap.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void An_array_is_removed_before_its_members_are_wiped()
    {
        var array = s_first with { Device = "/dev/md124", Serial = null, Members = [s_first.Device, s_second.Device] };

        var gap = Assert.Single(DraftBlockers.Find(Draft(NodeMode.Maintenance, s_first, s_second, array)));

        Assert.Matches("wipe md /dev/md124.*wipe disk nvme1n1.*wipe disk nvme2n1", gap.Hint);
    }

    [Fact]
    public void A_disk_that_holds_a_validator_volume_is_proposed_for_that_volume()
    {
        var node = Draft(NodeMode.Maintenance, s_first, s_second with { Content = "u-ledger" }).Nodes[0];

        var proposed = DraftNodes.ProposeDataDisks(node, new HardwareIdentifiers([node.Observation], []));

        Assert.Equal(["ledger DATA2", "accounts DATA1"], proposed.Select(disk => $"{disk.Volume} {disk.Mark.Value}"));
    }

    [Theory]
    [InlineData("u-longhorn")]
    [InlineData("u-ledger")]
    [InlineData("lvm2-pv")]
    public void The_data_of_a_running_node_is_neither_taken_nor_offered_for_wiping(string content)
    {
        var gap = Assert.Single(DraftBlockers.Find(Draft(NodeMode.Configured, s_first with { Content = content })));

        Assert.DoesNotContain("wipe", gap.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v4.5.0", 480, "--full-rpc-api", "--limit-blockstore-size=140000000")]
    [InlineData("v4.2.1", 480, "--full-rpc-api", "--limit-ledger-size=70000000")]
    [InlineData("v4.5.0", 250, "--full-rpc-api", "--limit-blockstore-size=100000000")]
    [InlineData("v4.5.0", 480, "--limit-ledger-size=90000000", "--limit-ledger-size=90000000")]
    [InlineData("v4.5.0", 960, "--full-rpc-api", null)]
    public void A_small_ledger_disk_gets_a_limit_unless_one_is_given(string version, int gigabytes, string argument, string? expected)
    {
        var size = (ulong)gigabytes * 1_000_000_000;
        var draft = Draft(NodeMode.Maintenance, s_first with { Size = size }, s_second with { Size = size });
        var validator = draft.Validator! with { Image = $"r.example/agave:{version}", Arguments = [argument] };

        var words = SpecWriter.Write(draft with { Validator = validator }).Split(' ', '"', '\n');

        Assert.Equal(expected, words.SingleOrDefault(word => word.StartsWith("--limit-", StringComparison.Ordinal)));
    }

    private static SpecDraft Draft(NodeMode mode, params DiskObservation[] disks)
    {
        var spec = Sample.Desired(1, 1, "1.14.0").Spec;
        var seen = Sample.Maintenance(spec.Nodes[1]) with
        {
            Mode = mode,
            Talos = spec.Talos,
            Cores = 32,
            Threads = 32,
            Disks = [s_system, .. disks],
        };
        return new SpecDraft
        {
            Name = spec.Name,
            Talos = spec.Talos,
            Kubernetes = spec.Kubernetes,
            OperatorCidrs = ["192.0.2.0/24"],
            Nodes =
            [
                new()
                {
                    Address = spec.Nodes[1].Address,
                    Role = NodeRole.Worker,
                    Observation = seen,
                },
            ],
            Validator = new("agave", PublicCluster.Find("mainnet")!, "", []),
        };
    }
}
