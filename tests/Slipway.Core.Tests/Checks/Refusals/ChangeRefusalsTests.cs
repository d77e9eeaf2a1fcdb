using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class ChangeRefusalsTests
{
    private const string Classic = """
        version: v1alpha1
        machine:
            type: controlplane
            kubelet: {image: "ghcr.io/siderolabs/kubelet:v1.34.1"}
            network: {hostname: cp1}
        cluster:
            apiServer: {image: "registry.k8s.io/kube-apiserver:v1.34.1"}
            network: {podSubnets: [10.244.0.0/16], serviceSubnets: [10.96.0.0/12]}
            secretboxEncryptionSecret: a
            clusterName: sample

        """;

    /// <summary>The same settings as Talos 1.14 says them.</summary>
    private const string Documents = """
        version: v1alpha1
        machine: {type: controlplane}
        ---
        {apiVersion: v1alpha1, kind: KubeletConfig, image: "ghcr.io/siderolabs/kubelet:v1.34.1"}
        ---
        {apiVersion: v1alpha1, kind: KubeAPIServerConfig, image: "mirror.example:5000/kube-apiserver:v1.34.1@sha256:00"}
        ---
        {apiVersion: v1alpha1, kind: HostnameConfig, hostname: cp1}
        ---
        {apiVersion: v1alpha1, kind: KubeEtcdEncryptionConfig,
          config: {resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: key2, secret: a}]}}]}]}}

        """;

    [Theory]
    [InlineData("v1.34.1", "v1.34.3", null)]
    [InlineData("v1.34.1", "v1.34.0", null)]
    [InlineData("v1.34.1", "v1.35.0", null)]
    [InlineData("v1.34.1", "v1.36.0", "set kubernetes.version to a release of v1.35")]
    [InlineData("v1.34.1", "v1.33.9", "set kubernetes.version to v1.34.1")]
    [InlineData("10.244.0.0/16", "10.200.0.0/16", "set network.podCIDRs to 10.244.0.0/16")]
    [InlineData("10.96.0.0/12", "10.96.0.0/16", "set network.serviceCIDRs to 10.96.0.0/12")]
    [InlineData("hostname: cp1", "hostname: cp9", "keep the name cp1")]
    [InlineData("EncryptionSecret: a", "EncryptionSecret: b", "restore the original secretboxencryptionsecret")]
    [InlineData("clusterName: sample", "clusterName: simple", "set name to sample")]
    [InlineData("type: controlplane", "type: controlplane\n    sysctls: {a.b: c}", null)]
    public void What_a_running_cluster_cannot_take_is_refused_with_the_way_out(string before, string after, string? hint)
    {
        var found = Refuse(Classic, Classic.Replace(before, after, StringComparison.Ordinal));

        Assert.Equal(hint is null, found is null);
        Assert.StartsWith(hint ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_settings_in_the_forms_of_another_Talos_are_no_change() => Assert.Null(Refuse(Classic, Documents));

    [Fact]
    public void A_range_that_is_written_in_another_way_is_no_other_range() =>
        Assert.Null(
            Refuse(
                Classic.Replace("10.244.0.0/16", "\"fd00:10:0:0::/56\"", StringComparison.Ordinal),
                Classic.Replace("10.244.0.0/16", "\"FD00:10::/56\"", StringComparison.Ordinal)
            )
        );

    [Theory]
    [InlineData("1.16.19", null)]
    [InlineData("1.17.3", null)]
    [InlineData("1.18.1", "set cilium.version to a release of v1.17")]
    [InlineData("1.15.9", "set cilium.version to v1.16.19")]
    public void Cilium_goes_one_minor_version_at_a_time_and_never_back(string wanted, string? hint)
    {
        var desired = Sample.Desired();
        desired = desired with
        {
            Spec = desired.Spec with { Cilium = desired.Spec.Cilium with { Version = ReleaseVersion.Parse(wanted) } },
        };

        var refusal = ChangeRefusals.Find(desired, Sample.Converged(desired)).SingleOrDefault();

        Assert.Equal(hint is null, refusal is null);
        Assert.StartsWith(hint ?? "", refusal?.Hint ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void An_older_Talos_is_refused_once_for_all_nodes_with_the_way_out()
    {
        var desired = Sample.Desired(1, 2, "1.12.11");
        var converged = Sample.Converged(desired);
        var observed = converged with
        {
            Nodes = converged.Nodes.ToDictionary(
                pair => pair.Key,
                pair => pair.Value with { Talos = new ReleaseVersion(1, 13, 9), Boot = new BootObservation() }
            ),
        };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, observed));

        Assert.Equal(["cp1", "w1", "w2"], refusal.Nodes);
        Assert.Contains("set talos.version to v1.13.9", refusal.Hint, StringComparison.Ordinal);
        Assert.Single(Planner.Plan(desired, observed).Warnings, warning => warning.Contains("Talos", StringComparison.Ordinal));
    }

    [Fact]
    public void Control_planes_that_left_the_spec_and_carry_etcds_quorum_are_refused_with_the_way_out()
    {
        var desired = Sample.Desired();
        var converged = Sample.Converged(desired);
        ObservedState With(params EtcdMember[] others) =>
            converged with
            {
                Cluster = converged.Cluster with { Etcd = [.. converged.Cluster.Etcd!, .. others] },
            };
        EtcdMember seven = new("4d", "cp7", ["https://10.0.0.7:2380"], false),
            eight = new("4e", "cp8", ["https://10.0.0.8:2380"], false),
            nine = new("4f", "cp9", [], false);
        var observed = With(seven, eight, nine);

        var refusal = Assert.Single(ChangeRefusals.Find(desired, observed));

        Assert.Equal(["cp7", "cp8", "cp9"], refusal.Nodes);
        Assert.Contains(
            "add cp7, cp8, cp9 to the spec again; to remove them, then run 'slipway node remove cp7 cp8 cp9'",
            refusal.Hint,
            StringComparison.Ordinal
        );
        // One of three that left is named and stops nothing.
        Assert.Empty(ChangeRefusals.Find(desired, With(nine)));
    }

    [Theory]
    [InlineData("failed")]
    [InlineData("pending-upgrade")]
    public void After_an_unfinished_upgrade_Ciliums_step_counts_from_the_last_deployed_revision(string status)
    {
        var desired = Sample.Desired();
        var live = Sample.Converged(desired);
        var release = live.Cluster.Release!;
        release = release with { Status = status, LastDeployed = release with { Chart = "cilium-1.14.9" } };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, live with { Cluster = live.Cluster with { Release = release } }));

        Assert.StartsWith("set cilium.version to a release of v1.15", refusal.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, null, "a new cluster with 2 control planes")]
    [InlineData(3, "cp1", "no cluster runs yet")]
    public void A_new_etcd_needs_an_odd_number_of_members_and_a_run_for_all_nodes(int controlPlanes, string? only, string refusal)
    {
        var desired = Sample.Desired(controlPlanes) with { Scope = only is null ? null : new HashSet<string> { only } };

        Assert.StartsWith(refusal, Assert.Single(ChangeRefusals.Find(desired, Sample.Blank(desired))).Message);
    }

    [Fact]
    public void A_blank_worker_gets_no_token_that_all_control_planes_would_refuse()
    {
        var desired = Sample.Desired(workers: 1) with { Scope = new HashSet<string> { "w1" } };
        var observed = Sample.Converged(desired);
        var nodes = observed.Nodes.ToDictionary();
        nodes["w1"] = Sample.Maintenance(desired.Spec.Workers.Single());
        var configs = desired.Configs.ToDictionary(
            pair => pair.Key,
            pair => new Sensitive(pair.Value.Reveal().Replace("secret", "other", StringComparison.Ordinal))
        );

        var refusals = ChangeRefusals.Find(desired with { Configs = configs }, observed with { Nodes = nodes });

        Assert.StartsWith("machine.token of a running cluster", Assert.Single(refusals).Message);
    }

    [Fact]
    public void An_installed_machine_that_runs_from_its_boot_medium_gets_no_config()
    {
        var desired = Sample.Desired();
        var observed = Sample.Blank(desired);
        var nodes = observed.Nodes.ToDictionary();
        var systemDisk = nodes["cp1"].Disks[0] with { IsSystemDisk = true };
        nodes["cp1"] = nodes["cp1"] with
        {
            Disks = [systemDisk],
            Boot = new() { Cmdline = "initrd=initramfs.xz" },
        };

        Assert.Contains("runs from memory", string.Concat(ChangeRefusals.Find(desired, observed with { Nodes = nodes })));
    }

    private static string? Refuse(string live, string wanted)
    {
        var desired = Sample.Desired(controlPlanes: 1, workers: 0);
        desired = desired with { Configs = new Dictionary<string, Sensitive> { ["cp1"] = new(wanted) } };
        var converged = Sample.Converged(desired);
        var nodes = new Dictionary<string, NodeObservation> { ["cp1"] = converged.Nodes["cp1"] with { Config = new Sensitive(live) } };
        return ChangeRefusals.Find(desired, converged with { Nodes = nodes }).SingleOrDefault()?.Hint;
    }
}
