using Slipway.Core.Configs.Generation;
using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Checks.Refusals;

/// <summary>On the configs that Talos generates, in the form of each version.</summary>
public sealed class TrustRefusalsTests
{
    private static readonly SecretsBundle s_secrets = TestSecrets.Bundle;

    public static TheoryData<string, string> Exchanges =>
        new MatrixTheoryData<string, string>(["1.10.5", "1.13.9", "1.14.0"], ["secretbox", "token", "kubernetes", "etcd", "talos"]);

    [Theory]
    [MemberData(nameof(Exchanges))]
    public void Another_key_in_secrets_yaml_is_refused_in_every_version(string talos, string what)
    {
        var (secrets, hint) = what switch
        {
            "secretbox" => (
                s_secrets with
                {
                    SecretboxEncryptionSecret = new Sensitive(Convert.ToBase64String(new byte[32])),
                },
                "restore the original secretboxencryptionsecret"
            ),
            "token" => (s_secrets with { KubernetesServiceAccountKey = s_secrets.Etcd.Key! }, "restore certs.k8sserviceaccount"),
            "kubernetes" => (s_secrets with { Kubernetes = s_secrets.KubernetesAggregator }, "restore certs.k8s "),
            "talos" => (s_secrets with { Os = s_secrets.KubernetesAggregator }, "remove machine.ca from the patch"),
            _ => (s_secrets with { Etcd = s_secrets.KubernetesAggregator }, "restore certs.etcd"),
        };

        var refusal = Assert.Single(Find(talos, Config(talos, s_secrets), Config(talos, secrets)));

        Assert.StartsWith(hint, refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_keys_in_the_forms_of_another_Talos_are_no_change() =>
        Assert.Empty(Find("1.14.0", Config("1.13.9", s_secrets), Config("1.14.0", s_secrets)));

    [Fact]
    public void A_key_that_is_added_beside_the_old_one_is_taken()
    {
        var live = Config("1.14.0", s_secrets);
        var wanted = live.Replace(
            "- secretbox:",
            "- aescbc: {keys: [{name: new, secret: AAAA}]}\n            - secretbox:",
            StringComparison.Ordinal
        );

        Assert.NotEqual(live, wanted);
        Assert.Empty(Find("1.14.0", live, wanted));
        Assert.Single(Find("1.14.0", wanted, live));
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane)]
    [InlineData(NodeRole.Worker)]
    public void What_all_nodes_share_is_kept_on_workers_too(NodeRole role)
    {
        foreach (var talos in new[] { "1.10.5", "1.13.9", "1.14.0" })
        {
            Assert.Equal("remove machine.token from", Hint(talos, secrets => secrets with { TrustdToken = new Sensitive("aaaaaa.b") }));
            Assert.Equal("remove cluster.token from", Hint(talos, secrets => secrets with { BootstrapToken = new Sensitive("aaaaaa.b") }));
            Assert.Equal("remove cluster.id from", Hint(talos, secrets => secrets with { ClusterId = "b" }));
            Assert.Equal("remove cluster.secret from", Hint(talos, secrets => secrets with { ClusterSecret = new Sensitive("b") }));
            Assert.Equal("remove machine.ca from", Hint(talos, secrets => secrets with { Os = secrets.KubernetesAggregator }));
            Assert.Equal("restore certs.k8s in", Hint(talos, secrets => secrets with { Kubernetes = secrets.KubernetesAggregator }));
        }

        string Hint(string talos, Func<SecretsBundle, SecretsBundle> exchange)
        {
            var refusal = Assert.Single(
                Find(talos, Config(talos, s_secrets, role: role), Config(talos, exchange(s_secrets), role: role), role: role)
            );
            return string.Join(' ', refusal.Hint.Split(' ').Take(3));
        }
    }

    [Fact]
    public void The_Talos_CA_is_exchanged_while_both_sides_accept_the_other_one()
    {
        var (old, other) = (Certificate(s_secrets.Os), Certificate(s_secrets.KubernetesAggregator));
        string Trusting(string issuing, string accepted) =>
            $"machine: {{type: controlplane, ca: {{crt: {issuing}}}, acceptedCAs: [{{crt: {accepted}}}]}}\n";

        Assert.Empty(Find("1.13.9", Trusting(old, other), Trusting(other, old)));
        Assert.Single(Find("1.13.9", Trusting(old, old), Trusting(other, old)));
        Assert.Single(Find("1.13.9", Trusting(old, other), Trusting(other, other)));

        static string Certificate(PemPair pair) => Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(pair.Certificate));
    }

    internal static string Config(
        string talos,
        SecretsBundle secrets,
        string endpoint = "https://10.0.0.10:6443",
        NodeRole role = NodeRole.ControlPlane
    ) =>
        ConfigGenerator.Generate(
            new GenerateRequest
            {
                ClusterName = "sample",
                Endpoint = new Uri(endpoint),
                Role = role,
                Talos = ReleaseVersion.Parse(talos),
                Kubernetes = new ReleaseVersion(1, 34, 1),
                Network = Sample.Desired().Spec.Network,
                Secrets = secrets,
            }
        );

    internal static IReadOnlyList<ChangeRefusal> Find(
        string talos,
        string live,
        string wanted,
        Func<ClusterObservation, ClusterObservation>? seen = null,
        NodeRole role = NodeRole.ControlPlane
    )
    {
        var desired = Sample.Desired(controlPlanes: 1, workers: 1, talos);
        var changed = role == NodeRole.ControlPlane ? "cp1" : "w1";
        desired = desired with { Configs = new Dictionary<string, Sensitive>(desired.Configs) { [changed] = new(wanted) } };
        var converged = Sample.Converged(desired);
        var nodes = new Dictionary<string, NodeObservation>(converged.Nodes)
        {
            [changed] = converged.Nodes[changed] with { Config = new Sensitive(live) },
        };
        return ChangeRefusals.Find(
            desired,
            converged with
            {
                Nodes = nodes,
                Cluster = seen is null ? converged.Cluster : seen(converged.Cluster),
            }
        );
    }
}
