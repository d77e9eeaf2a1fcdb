using System.Text;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Rollbacks;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Checks.Refusals;

/// <summary>'talosctl rotate-ca' has run, to its end or not.</summary>
public sealed class FormerCaTests
{
    private static readonly SecretsBundle s_former = TestSecrets.Bundle;
    private static readonly SecretsBundle s_rotated = s_former with { Kubernetes = s_former.KubernetesAggregator };

    [Theory]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void With_the_former_Kubernetes_CA_up_and_the_daemon_refuse_and_name_the_way_on(string talos)
    {
        var desired = Desired(talos, s_former);
        var seen = Sample.Converged(Desired(talos, s_rotated));
        seen = seen with { Cluster = seen.Cluster with { ApiReady = false } };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, seen));

        Assert.Equal(["cp1", "cp2", "cp3", "w1"], refusal.Nodes);
        Assert.Contains(CaRotation.WayOn, refusal.Hint, StringComparison.Ordinal);
        Assert.Contains(CaRotation.WayOn, RepairBlocks.FindGap(desired, Planner.Plan(desired, seen), seen), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.13.9", "cp1", "w1")]
    [InlineData("1.14.0", "cp1", "w1")]
    [InlineData("1.13.9", "w1", "cp1 cp2 cp3")]
    [InlineData("1.14.0", "w1", "cp1 cp2 cp3")]
    public void A_blank_machine_does_not_get_the_former_Kubernetes_CA(string talos, string rotated, string blank)
    {
        var desired = Desired(talos, s_former) with { Scope = blank.Split(' ').ToHashSet() };
        var seen = Sample.Converged(desired) with
        {
            Nodes = desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node =>
                    desired.Concerns(node.Name)
                        ? Sample.Maintenance(node)
                        : Sample.Configured(node.Name == rotated ? Desired(talos, s_rotated) : desired, node)
            ),
        };

        Assert.Contains(ChangeRefusals.Find(desired, seen), refusal => refusal.Hint.Contains(CaRotation.WayOn, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("machine")]
    [InlineData("cluster")]
    public void Up_drops_a_former_CA_that_is_still_accepted_and_a_rollback_does_not_bring_it_back(string section)
    {
        var desired = Desired("1.13.9", s_rotated);
        var ca = Convert.ToBase64String(Encoding.UTF8.GetBytes(s_former.Kubernetes.Certificate));
        var done = desired.Configs["cp1"].Reveal();
        var halfway = done.Replace($"\n{section}:\n", $"\n{section}:\n    acceptedCAs: [{{crt: {ca}}}]\n", StringComparison.Ordinal);
        var former = new FormerState { Configs = new Dictionary<string, Sensitive> { ["cp1"] = new(halfway) } };

        Assert.Empty(TrustRefusalsTests.Find("1.13.9", halfway, done));
        Assert.Equal("a previous CA", Assert.Single(RollbackRefusals.Find(desired, Sample.Converged(desired), former)).Found);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_worker_that_accepts_both_CAs_may_move_only_to_that_of_the_control_planes(bool hasNewSecrets)
    {
        var (wanted, other) = hasNewSecrets ? (s_rotated, s_former) : (s_former, s_rotated);
        var accepted = $"\ncluster:\n    acceptedCAs: [{{crt: {SecretsYaml.Encode(wanted.Kubernetes.Certificate)}}}]\n";
        var halfway = Desired("1.13.9", other).Configs["w1"].Reveal().Replace("\ncluster:\n", accepted, StringComparison.Ordinal);
        var seen = Sample.Converged(Desired("1.13.9", s_rotated));
        var nodes = seen.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with { Config = new(halfway) };

        var refusals = ChangeRefusals.Find(Desired("1.13.9", wanted), seen with { Nodes = nodes });

        Assert.Equal(!hasNewSecrets, refusals.Any(refusal => refusal.Nodes.Contains("w1")));
    }

    [Fact]
    public void A_rollback_does_not_make_an_accepted_CA_issue_certificates_again()
    {
        var desired = Desired("1.13.9", s_rotated);
        var accepted = $"\ncluster:\n    acceptedCAs: [{{crt: {SecretsYaml.Encode(s_former.Kubernetes.Certificate)}}}]\n";
        var configs = desired.Configs.ToDictionary();
        configs["cp1"] = new(configs["cp1"].Reveal().Replace("\ncluster:\n", accepted, StringComparison.Ordinal));
        var former = new FormerState
        {
            Configs = new Dictionary<string, Sensitive> { ["cp1"] = Desired("1.13.9", s_former).Configs["cp1"] },
        };

        var refusals = RollbackRefusals.Find(desired, Sample.Converged(desired with { Configs = configs }), former);

        Assert.Equal("a previous CA", Assert.Single(refusals).Found);
    }

    private static DesiredState Desired(string talos, SecretsBundle secrets)
    {
        var sample = Sample.Desired(workers: 1, talos: talos);
        return sample with
        {
            Kubernetes = sample.Kubernetes with { Ca = secrets.Kubernetes.Certificate },
            Configs = sample.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive(TrustRefusalsTests.Config(talos, secrets, role: node.Role))
            ),
        };
    }
}
