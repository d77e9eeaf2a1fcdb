using System.Text.RegularExpressions;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Real talosctl on rehearsed nodes. The tests run in any order, so each leaves the cluster as it found it.</summary>
[Collection(nameof(TalosctlLab))]
[Trait("Needs", "helm")]
[Trait("Needs", "talosctl")]
[Trait("Needs", "script")]
public sealed class EverydayCommandsTests(TalosctlLab lab)
{
    /// <summary>A command, and a pattern that its output has.</summary>
    [Theory]
    [InlineData("-n $w1 version --short", @"NODE: +$w1\s+Tag: +v1.12.11")]
    [InlineData("-n $cp1,$w2 version", @"(?s)NODE: +$cp1.*NODE: +$w2")]
    [InlineData("-n w1 version --short", @"NODE: +w1\n")]
    [InlineData("-e $w1 -n $w1 version --short", @"NODE: +$w1")]
    [InlineData("-n $cp1,nowhere version --short", @"(?s)NODE: +$cp1.*nowhere: rpc error: code = Unavailable")]
    [InlineData("-n $cp1,$cp2,$cp3 etcd status", @"\n$cp1 .*\n$cp2 .*\n$cp3 ")]
    [InlineData("-n $cp2 etcd members", @"$cp2 +\w+ +cp3 +https://$cp3:2380")]
    [InlineData("-n $cp1,$w1 etcd members", @"(?s)$cp1 +\w+ +cp1.*$w1: rpc error: code = Unimplemented")]
    [InlineData("-n $cp1 etcd snapshot x.db", "snapshot info: hash [0-9a-f]{8}, revision 4, total keys 3")]
    [InlineData("-n $cp1 etcd alarm list", "^$")]
    [InlineData("-n $cp1 etcd alarm disarm", "^$")]
    [InlineData("-n $cp1 etcd defrag", "^$")]
    [InlineData("-n $cp1 upgrade-k8s --to 1.34.1 --dry-run", "(?s)updating \"kube-scheduler\".*updating kubelet.*\"$w2\": starting update")]
    [InlineData(
        "-n $cp1 upgrade-k8s --to 1.34.2 --dry-run",
        @"(?s)update kube-apiserver: v1.34.1 -> 1.34.2.*update kubelet: 1.34.1 -> 1.34.2"
    )]
    [InlineData("-n $cp1 health", "waiting for all k8s nodes to report ready: OK")]
    [InlineData("-n $cp1 kubeconfig -", "server: https://127.*:6443")]
    [InlineData("-n $cp1 get members", @"Member +w1 +\d+ +w1 +worker")]
    [InlineData("-n $cp1,$w1 get machinetype", @"$cp1 .* controlplane\n$w1 .* worker")]
    [InlineData("-n $w1 get mc v1alpha1 -o yaml", "hostname: w1")]
    [InlineData("-n $w1 get machinestatuses.runtime", "running +true")]
    [InlineData("-n $w1 get links", "enp1s0f0np0 .* up +true")]
    [InlineData("-n $w1 get LinkStatus enp1s0f0np0 -o jsonpath={.spec.mtu}", "^9000")]
    [InlineData("-n $w1 get addresses", "$w1/24 +enp1s0f0np0")]
    [InlineData("-n $w1 get nodeaddress default", "$w1/24")]
    [InlineData("-n $w1 get hostname", @"hostname +\d+ +w1")]
    [InlineData("-n $w1 get ethtool enp1s0f0np0 -o yaml", "rx-max: 8192")]
    [InlineData("-n $w1 get disks", @"loop0 +\d+ +89 MB +true")]
    [InlineData("-n $w1 get systemdisk", "nvme0n1")]
    [InlineData("-n $w1 get discoveredvolumes", "nvme0n1p4 .* EPHEMERAL")]
    [InlineData("-n $w1 get volumestatus u-ledger", "partition +ready")]
    [InlineData("-n $w1 get extensions", "slipway-xdp")]
    [InlineData("-n $w1 get kernelparams proc.sys.net.core.rmem_max", "134217728 +212992")]
    [InlineData("-n $w1 get cmdline", "talos.platform=metal")]
    [InlineData("-n $w1 get bootedentry", "Talos-v1.12.11.efi")]
    [InlineData("-n $w1 get cpu", "EPYC")]
    [InlineData("-n $w1 get svc kubelet", "true +true +false")]
    [InlineData("-n $w1 get kubeletspec -o yaml", "kubelet:v1.34.1")]
    [InlineData("-n $cp1 get staticpodstatus", @"kube-system/kube-apiserver-cp1 +\d+ +True")]
    [InlineData("-n $cp1 get rd", @"machineconfigs.config.talos.dev +\d+ +machineconfig mc")]
    [InlineData("-n $cp1,$w1 services", "(?s)$cp1 +etcd +Running +OK.*$w1 +kubelet +Running +OK")]
    [InlineData("-n $w1 service kubelet", @"NODE +$w1\nID +kubelet\nSTATE +Running")]
    [InlineData("-n $w1 service ext-slipway-xdp restart", "$w1 +Service \"ext-slipway-xdp\" restarted")]
    [InlineData("-n $w1 logs kubelet", "^$w1: .*kubelet")]
    [InlineData("-n $cp1,$cp2 logs etcd --tail 1", @"^($cp1: .*\n$cp2|$cp2: .*\n$cp1): .*\n$")]
    [InlineData("-n $cp1,$w1 dmesg", "(?s)(?=.*$cp1: kern)(?=.*$w1: kern)")]
    [InlineData("-n $w1 list /", @"$w1 +proc\n")]
    [InlineData("-n $w1 list -l /proc/cmdline", @"-rw-r--r-- +0 +0 +[1-9]\d+ .* cmdline")]
    [InlineData("-n $w1 list -r -t f /etc", @"NAME\n$w1 +cni/net.d/")]
    [InlineData("-n $cp1,$w1 list /proc", "(?s)(?=.*$cp1 +meminfo)(?=.*$w1 +meminfo)")]
    [InlineData("-n $w1 read /proc/sys/net/core/rmem_max", @"^134217728\n$")]
    [InlineData("-n $w1 usage /etc", @"$w1 +[1-9]\d+ +cri")]
    [InlineData("-n $w1 mounts", "$w1 +/dev/nvme0n1p4 .* /var\n")]
    [InlineData("-n $cp1,$w1 memory", @"$cp1 +778240 .*\n$w1 +778240")]
    [InlineData("-n $w1 memory --verbose", "MemTotal: +796917760 kB")]
    [InlineData("-n $w1 processes", "$w1 +1 .*machined")]
    [InlineData("-n $cp1 containers", "$cp1 +system +etcd")]
    [InlineData("-n $cp1 containers -k", "kube-system/kube-apiserver-cp1 +registry.k8s.io/kube-apiserver:v1.34.1")]
    [InlineData("-n $w1 stats", "$w1 +system +kubelet")]
    [InlineData("-n $cp1 stats -k", "kube-scheduler-cp1")]
    [InlineData("-n $cp1 netstat -lp", @":::50000 .* LISTEN +\d+/apid")]
    [InlineData("-n $cp1,$w1 time", @"$cp1 +time.cloudflare.com.*\n$w1 ")]
    [InlineData("-n $w1 time --check ntp.example", "$w1 +ntp.example")]
    [InlineData("-n $cp1 image list", "$cp1 +registry.k8s.io/kube-apiserver:v1.34.1")]
    [InlineData("-n $w1 patch mc --dry-run -p {\"machine\":{\"sysctls\":{\"vm.swappiness\":\"7\"}}}", @"\+ +vm.swappiness")]
    public async Task A_command_succeeds(string command, string pattern) => await ExpectAsync(0, command, pattern);

    [Theory]
    [InlineData("-n nowhere version", "nowhere: rpc error: code = Unavailable")]
    [InlineData("-n $w1:50000 version", "invalid target")]
    [InlineData("-e $w1 -n $w2 version", "no request forwarding")]
    [InlineData("-n $cp1,$w1 logs etcd", "(?s)$cp1: .*etcd: Running.*log \"etcd\" was not registered")]
    [InlineData("-n $w1 read /etc/nothing", "no such file or directory")]
    [InlineData("-n $w1 list /etc/nothing", "no such file or directory")]
    [InlineData("-n $w1 etcd defrag", "only available on control plane nodes")]
    [InlineData("-n $cp2 bootstrap", "AlreadyExists")]
    [InlineData("-n $w1 get disks --insecure", "certificate required|connection reset|broken pipe")]
    public async Task A_command_is_refused(string command, string pattern) => await ExpectAsync(1, command, pattern);

    [Theory]
    [InlineData("-n $cp1 dashboard", "Running", "controlplane", "v1.34.1", "Healthy", "(5", "5117a900", "$cp1/24", "760", "Linux")]
    [InlineData("-n $cp1,$w1 events --tail -1", "$cp1", "$w1", "machine.MachineStatusEvent")]
    [InlineData("-n $w1 get services --watch", "kubelet")]
    [InlineData("-n $w1 dmesg --follow", "Linux")]
    public async Task A_command_runs_until_Ctrl_C(string command, params string[] texts) =>
        Assert.Equal(0, await lab.Talosctl.WatchAsync(lab.Expand(command), [.. texts.Select(lab.Expand)]));

    [Fact]
    public async Task Small_changes_can_be_read_back()
    {
        await ExpectAsync(0, "-n $w1 image pull registry.example/tool:v1", "^$");
        await ExpectAsync(0, "-n $w1 image list", "registry.example/tool:v1");
        await ExpectAsync(0, "-n $w1 meta write 0x0c hello", "^$");
        await ExpectAsync(0, "-n $w1 get meta", "hello");
        await ExpectAsync(0, "-n $w1 meta delete 0x0c", "^$");
        await ExpectAsync(0, "-n $w1 copy /proc/sys/net copied", "^$");
        Assert.Equal("134217728\n", await File.ReadAllTextAsync(lab.At("copied/core/rmem_max"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_worker_is_patched_rebooted_upgraded_wiped_and_installed_again()
    {
        await lab.SlipwayAsync("config", "render", "--show-secrets", "--output-dir", lab.At("rendered"));
        foreach (
            var (command, pattern) in ((string, string)[])
                [
                    ("patch mc -p {\"machine\":{\"sysctls\":{\"vm.swappiness\":\"7\"}}}", "without a reboot"),
                    ("read /proc/sys/vm/swappiness", @"^7\n"),
                    ("apply-config -f rendered/w2.yaml --mode staged", "staged|next reboot"),
                    ("reboot --timeout 2m", "post check passed"),
                    ("read /proc/sys/vm/swappiness", @"^60\n"),
                    ($"upgrade --image registry.example/installer:{TalosctlLab.Talos} --timeout 2m", "post check passed"),
                    ("get bootedentry", "~1.efi"),
                    ("reset --graceful=false --reboot --timeout 2m", "post check passed"),
                    ("get disks --insecure", "nvme0n1 .* SAMSUNG"),
                    ("get links --insecure", "enp1s0f0np0"),
                    ("get machinestatus --insecure", "maintenance +true"),
                    ("wipe disk nvme1n1 --insecure", "^$"),
                    ("apply-config --insecure -f rendered/w2.yaml", ""),
                ]
        )
        {
            await ExpectAsync(0, $"-n $w2 {command}", pattern);
        }

        // apply-config does not wait for the installation, and health knows nothing of a machine that has not joined yet.
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(TalosctlProgram.Patience);
        while (!Regex.IsMatch((await lab.Talosctl.RunAsync("-n", lab.Expand("$w2"), "get", "machinestatus")).Out, "running +true"))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), patience.Token);
        }

        await ExpectAsync(0, "-n $cp1 health", "all k8s nodes to report ready: OK");
    }

    [Fact]
    public async Task Each_program_works_with_the_talosconfig_of_the_other()
    {
        await lab.SlipwayAsync("talosconfig", lab.At("by-slipway"), "--roles", "os:reader");
        await ExpectAsync(0, "--talosconfig by-slipway config info", "Roles: +os:reader");
        await ExpectAsync(0, "--talosconfig by-slipway -n $w1 memory", "$w1");
        await ExpectAsync(1, "--talosconfig by-slipway -n $w1 read /proc/cmdline", "PermissionDenied");

        await ExpectAsync(0, "-n $cp1 config new by-talosctl --roles os:admin", "^$");
        await lab.SlipwayAsync("import", "--talosconfig", lab.At("by-talosctl"), "--dir", lab.At("imported"));

        var imported = await File.ReadAllTextAsync(lab.At("imported/cluster.yaml"), TestContext.Current.CancellationToken);
        Assert.All(lab.Spec.Nodes, node => Assert.Contains(node.Address, imported, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Slipway_knows_the_cluster_of_a_snapshot_that_talosctl_took()
    {
        await ExpectAsync(0, "-n $cp2 etcd snapshot by-talosctl.db", "saved");

        var snapshot = await Slipway.Core.Etcd.Effects.SnapshotFile.CheckAsync(
            lab.At("by-talosctl.db"),
            TestContext.Current.CancellationToken
        );

        var secrets = await File.ReadAllTextAsync(lab.At("secrets.yaml"), TestContext.Current.CancellationToken);
        var ca = Regex.Match(secrets, @"k8s:\s+crt: (\S+)").Groups[1].Value;
        Assert.True(snapshot.IsOf(System.Text.Encoding.ASCII.GetString(Convert.FromBase64String(ca))));
    }

    private async Task ExpectAsync(int exitCode, string command, string pattern)
    {
        var (exit, output, error) = await lab.Talosctl.RunAsync(lab.Expand(command).Split(' '));

        Assert.True(exit == exitCode, $"talosctl {command} ended with {exit}:\n{output}{error}");
        Assert.True(Regex.IsMatch(output + error, lab.Expand(pattern)), $"talosctl {command} did not print {pattern}:\n{output}{error}");
    }
}
