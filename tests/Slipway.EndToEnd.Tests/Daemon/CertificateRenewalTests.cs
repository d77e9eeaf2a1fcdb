using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Slipway.Cli.Composition;
using Slipway.Cli.Serving;
using Slipway.Core.Secrets;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Kubernetes.Helm;
using Slipway.Talos.Pki;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Daemon;

public sealed class CertificateRenewalTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Certificates_that_are_due_are_drift_under_observe_and_renewed_under_repair()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 0, Cancel);
        var chart = StandInChart.Copy(Path.Combine(lab.Folder, "chart"), "v1.16.19");
        await lab.ChangeSpecAsync(spec => spec.Replace("standIn: true", $"folder: {chart}", StringComparison.Ordinal), Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var (daemon, kubectl) = (new SteppedDaemon(lab), new UpgradeLab(lab));
        await using var session = await daemon.OpenAsync();

        // The real chart signs with the time of the upgrade. This one has its certificate in a file, so that it can be an old one.
        // Like the real one from 1.18 on, it keeps the certificate of a Secret that exists.
        await WriteSecretAsync(chart, daysLeft: 20);
        await session.Helm.UpgradeAsync(
            new("cilium", "kube-system", session.Desired.Kubernetes),
            new(session.Spec.Cilium.Chart, "1.16.19", new(session.Desired.CiliumValues.ToJsonString()), SlipwayProcess.Patience, _ => { }),
            Cancel
        );
        await WriteSecretAsync(chart, daysLeft: 365);
        await daemon.SettleAsync();
        Assert.Equal(["release/cilium"], Drift.Find(daemon.Seen!).Select(drift => drift.Target));

        await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: repair}\n", Cancel);
        var pods = await ListPodsAsync();
        await daemon.SettleAsync();
        Assert.Contains(daemon.Seen!.Certificates, certificate => certificate is { Name: "hubble-server-certs", IsDue: false });
        Assert.Equal(pods, await ListPodsAsync());

        await AgeAccessFilesAsync(session);
        await daemon.SettleAsync(leads: false);
        Assert.Equal(["talosconfig", "kubeconfig"], Drift.Find(daemon.Seen).Select(drift => drift.Target));
        await daemon.SettleAsync();
        Assert.Equal(5, daemon.Seen.Certificates.Count(certificate => !certificate.IsDue));
        Assert.Empty(Drift.Find(daemon.Seen));

        Task<string> ListPodsAsync() => kubectl.KubectlAsync("get", "pods", "-A", "-o", "jsonpath={.items[*].metadata.uid}");
    }

    private static async Task WriteSecretAsync(string chart, int daysLeft)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var end = DateTimeOffset.UtcNow.AddDays(daysLeft);
        using var certificate = new CertificateRequest("CN=hubble", key, HashAlgorithmName.SHA256).CreateSelfSigned(end.AddDays(-365), end);
        var signed = Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate.ExportCertificatePem()));
        await File.WriteAllTextAsync(
            Path.Combine(chart, "templates", "certificate.yaml"),
            $$$"""
            {{- $live := lookup "v1" "Secret" "kube-system" "hubble-server-certs" }}
            apiVersion: v1
            kind: Secret
            metadata:
              name: hubble-server-certs
            data:
              tls.crt: {{ dig "data" "tls.crt" "{{{signed}}}" $live }}
            """,
            Cancel
        );
    }

    private static async Task AgeAccessFilesAsync(ClusterSession session)
    {
        var secrets = SecretsYaml.Read("secrets.yaml", await File.ReadAllTextAsync(session.Desired.SecretsPath, Cancel)).Item1!;
        var (life, then) = (TimeSpan.FromSeconds(1), DateTimeOffset.UtcNow.AddSeconds(-1));
        var talos = ClientIdentity.MintForTalosconfig(secrets.Os, [TalosRoles.Admin], life, then).Pair;
        var kubernetes = session.Desired.Kubernetes with
        {
            Client = ClientIdentity.MintKubernetesAdmin(secrets.Kubernetes, life, then).Pair,
        };
        await File.WriteAllTextAsync(
            session.Folder.Talosconfig,
            OperatorTalosconfig.Write(session.Spec, secrets.Os, talos).Reveal(),
            Cancel
        );
        await File.WriteAllTextAsync(session.Folder.Kubeconfig, kubernetes.ToKubeconfig().Reveal(), Cancel);
    }
}
