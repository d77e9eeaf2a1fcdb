namespace Slipway.EndToEnd.Tests.Faults;

/// <summary>Machines that misbehave: the run waits for those that may come right and says which do not, and why.</summary>
public sealed class NodeFaultTests
{
    private const string Booted = "installed and booted from its disk";

    [Theory]
    [InlineData("w1", "1")]
    [InlineData("cp1", "0")]
    public async Task A_node_that_never_comes_back_ends_the_run_with_6_and_its_name(string node, string workers)
    {
        var run = await RehearsedRun.RunAsync("--control-planes", "1", "--workers", workers, "--fault", $"never-back:{node}");

        run.AssertFailed(6, node, InstallPhaseOf(node), Booted, "not answering");
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("cp1")]
    public async Task A_node_that_shows_a_certificate_of_another_authority_is_refused_with_5(string node)
    {
        var run = await RehearsedRun.SmallAsync("--fault", $"wrong-cert:{node}");

        run.AssertFailed(5, node, InstallPhaseOf(node), Booted, "is not signed by the expected CA");
        var hasBootstrapped = run.Events.Any(line =>
            line.GetProperty("event").GetString() == "action-started"
            && line.GetProperty("action").GetProperty("phase").GetString() == "bootstrap"
        );
        Assert.Equal(node == "w1", hasBootstrapped);
    }

    [Theory]
    [InlineData("cp1", "v1.13.9", "no space left on device")]
    [InlineData("w1", "v1.12.6", "Talos' reason could not be read")]
    public async Task A_failed_install_is_called_that_with_Talos_reason_where_an_API_tells_it(string node, string talos, string found)
    {
        var run = await RehearsedRun.SmallAsync("--fault", $"disk-full:{node}", "--talos-version", talos);

        run.AssertFailed(1, node, InstallPhaseOf(node), Booted, found);
        Assert.Contains("the installation failed", run.Result.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.DoesNotContain("another machine", run.Process.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("not answering", run.Process.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("registry-away@cp1", "cp1", "cp1: Talos retries: failed to pull image")]
    [InlineData("kubelet-registry-away@w1", "w1", "w1: service kubelet: Preparing, failed: failed to pull image")]
    public async Task A_pull_that_Talos_repeats_is_told_once_during_the_wait_and_at_its_end(string fault, string node, string warning)
    {
        var run = await RehearsedRun.SmallAsync("--fault", $"misconfig:{fault}");

        Assert.Equal(node, run.Result.GetProperty("node").GetString());
        Assert.Contains("503 Service Unavailable", run.Result.GetProperty("found").GetString(), StringComparison.Ordinal);
        Assert.Single(run.Events, line =>
            line.TryGetProperty("message", out var text) && text.GetString()?.StartsWith(warning, StringComparison.Ordinal) == true
        );
    }

    [Fact]
    public async Task An_API_server_without_a_sandbox_is_explained_by_the_kubelets_log()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:sandbox-fails@cp1");

        run.AssertFailed(6, null, "control-plane", "the Kubernetes API is ready", "kubelet: Failed to create sandbox for pod: rpc error");
    }

    [Fact]
    public async Task A_kubelet_that_exits_at_each_start_is_told_in_its_own_words_during_the_wait_and_at_its_end()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:kubelet-exits@w1");

        run.AssertFailed(6, "w1");
        const string Words = "task \"kubelet\" failed: exit code 1 (last log \"failed to run Kubelet";
        Assert.Contains(Words, run.Result.GetProperty("found").GetString(), StringComparison.Ordinal);
        Assert.Contains(run.Events, line =>
            line.TryGetProperty("message", out var text) && text.GetString()?.Contains(Words, StringComparison.Ordinal) == true
        );
    }

    [Theory]
    [InlineData("mbr-data-disks", 7, "preflight", "a data disk of its own", "/dev/nvme1n1")]
    [InlineData("small-data-disks", 7, "preflight", "more than 100 GB", "8.6 GB")]
    [InlineData("volume-fails", 4, "verify", "the volumes of w1 are mounted", "volume accounts: failed: error formatting XFS")]
    public async Task A_data_volume_that_cannot_come_ends_the_run(string fault, int code, string phase, string expected, string found)
    {
        var run = await RehearsedRun.SmallAsync("--fault", $"misconfig:{fault}@w1");

        run.AssertFailed(code, "w1", phase, expected, found);
    }

    [Fact]
    public async Task A_full_disk_on_a_node_that_boots_on_while_it_installs_is_told_too()
    {
        var run = await RehearsedRun.SmallAsync(
            "--fault",
            "disk-full:cp1",
            "--talos-version",
            "v1.14.0",
            "--kubernetes-version",
            "v1.35.0"
        );

        run.AssertFailed(6, "cp1", "install", Booted, "no space left on device");
    }

    [Fact]
    public async Task An_install_that_Talos_tries_again_by_itself_is_waited_for()
    {
        var run = await RehearsedRun.SmallAsync(
            "--fault",
            "install-fails:w1:4",
            // Talos shows the failure only between two attempts. This makes such a pause longer than the minute between two looks.
            "--fault",
            "slow:w1:2",
            "--talos-version",
            "v1.14.0",
            "--kubernetes-version",
            "v1.35.0"
        );

        run.AssertConverged();
        Assert.Contains("installation failed, Talos retries: failed to open the install disk", run.Process.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_that_fail_together_are_named_together()
    {
        var run = await RehearsedRun.RunAsync(
            "--control-planes",
            "1",
            "--workers",
            "2",
            "--fault",
            "never-back:w2",
            "--fault",
            "never-back:w1"
        );

        run.AssertFailed(6, "w1", "install-workers", Booted, "not answering");
        Assert.Contains("failed on w2", run.Result.GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_with_another_uuid_is_refused_with_7_before_anything_is_sent()
    {
        using var folder = new TemporaryFolder();
        var run = await RehearsedRun.SmallAsync("--fault", "wrong-uuid:w1", "--dir", folder.At("lab"));

        run.AssertFailed(7, "w1", "connect", "UUID 5117a900", "0bad0bad");
        Assert.DoesNotContain(Ledger.Read(folder.At("lab")), entry => entry.Kind == "Applied");
    }

    [Fact]
    public async Task A_blank_machine_that_has_renewed_its_key_is_no_impostor_and_the_way_to_its_present_fingerprint_is_told()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "new-key:cp1");

        run.AssertFailed(7, "cp1", "connect", "compared with the machine's console", "cp1=");
        var hint = run.Result.GetProperty("hint").GetString();
        Assert.Contains("every 12 hours", hint, StringComparison.Ordinal);
        Assert.Contains("server certificate issued", hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("slow:w1:6", "v1.13.9")]
    [InlineData("slow:cp1:6", "v1.14.0")]
    public async Task A_slow_node_is_waited_for(string fault, string talos)
    {
        var run = await RehearsedRun.SmallAsync("--fault", fault, "--talos-version", talos, "--kubernetes-version", "v1.35.0");

        run.AssertConverged();
    }

    [Theory]
    [InlineData("v1.12.6")]
    [InlineData("v1.13.9")]
    public async Task A_blank_machine_whose_clock_is_hours_off_is_told_before_the_first_change(string talos)
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:clock-hours-off@w1", "--talos-version", talos);

        run.AssertFailed(4, "w1", "preflight", "less than an hour", "behind this machine's");
    }

    [Fact]
    public async Task A_line_that_breaks_at_every_attempt_to_send_a_config_ends_with_5()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "cut-before:ApplyConfiguration@w1x99");

        run.AssertFailed(5, "w1", "workers", "accepts its machine config", "3 times in a row");
    }

    [Fact]
    public async Task A_bootstrap_that_never_gets_through_ends_with_6()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "cut-before:Bootstrap@cp1x9999");

        run.AssertFailed(6, "cp1", "bootstrap", "an etcd member", "Bootstrap failed");
    }

    [Fact]
    public async Task Without_one_of_three_control_planes_the_run_does_not_claim_to_be_done()
    {
        var run = await RehearsedRun.RunAsync("--control-planes", "3", "--workers", "0", "--fault", "never-back:cp3");

        run.AssertFailed(6, "cp3", "install", Booted, "not answering");
    }

    [Fact]
    public async Task A_blocked_NTP_server_stops_the_bootstrap_and_the_hint_names_the_setting()
    {
        var run = await RehearsedRun.SmallAsync("--talos-version", "v1.14.0", "--fault", "misconfig:time-unsynced@cp1");

        run.AssertFailed(6, "cp1", "bootstrap", "an etcd member", "cp1: the clock is not synchronized");
        Assert.Matches("TCP port 4460.*machine.time.servers", run.Result.GetProperty("hint").GetString());
    }

    /// <summary>Without discovery, the worker is unreachable until etcd runs and the virtual IP is assigned.</summary>
    [Fact]
    public async Task A_site_without_public_NTP_and_discovery_comes_up_behind_a_virtual_IP()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(
            folder.At("cluster.yaml"),
            """
            name: isolated
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.33.5}
            network: {operatorCIDRs: [192.0.2.0/24], virtualIP: 10.0.0.10}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}, interface: {name: eth0}}
              - {name: w1, address: 10.0.0.21, role: worker, install: {disk: /dev/sda}}
            patches:
              all:
                - cluster: {discovery: {enabled: false}}
                - machine: {time: {servers: [ntp.example.com]}}
            """,
            TestContext.Current.CancellationToken
        );

        var run = await RehearsedRun.RunAsync("-f", folder.At("cluster.yaml"), "--fault", "misconfig:time-unsynced@cp1");

        run.AssertConverged();
    }

    private static string InstallPhaseOf(string node) => node == "w1" ? "install-workers" : "install";
}
