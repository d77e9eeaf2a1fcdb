using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli.Serving;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Cilium;

public sealed class HubbleCertificateTests : RunTestBase
{
    private const string Server = "hubble-server-certs";

    [Theory]
    [InlineData(365, 31, false)]
    [InlineData(365, 29, true)]
    [InlineData(365, -1, true)]
    [InlineData(9, 8, false)]
    [InlineData(9, 2, true)]
    public async Task A_certificate_is_renewed_by_helm_in_its_last_30_days_or_last_third(int life, int left, bool isDue)
    {
        await UpAsync();
        await IssueAsync(Server, "tls.crt", Certificate(life, left));

        var deleted = new List<string>();
        Fake.OnDeleted = id => deleted.Add(id.Name);

        var seen = await JudgeAsync();
        await UpAsync();

        Assert.Equal(isDue, seen.Certificates.Single(certificate => certificate.Name == Server).IsDue);
        Assert.Equal(isDue, Drift.Find(seen).Any(drift => drift.Text.StartsWith("renew Hubble's", StringComparison.Ordinal)));
        Assert.All(seen.Pending.Actions, action => Assert.Equal((ActionCost.Live, 0), (action.Cost, action.Consequences.Count)));
        Assert.Equal(isDue ? 2 : 1, Fake.Upgrades);
        Assert.Equal(isDue, deleted.Contains(Server));
    }

    [Theory]
    [InlineData("deleted", true)]
    [InlineData("given", true)]
    [InlineData("the same", false)]
    public async Task With_a_new_CA_the_certificates_of_the_old_one_go_before_the_upgrade(string authority, bool isNew)
    {
        await UpAsync();
        await IssueAsync(Server, "tls.crt", Certificate(life: 365, left: 300));
        if (authority == "deleted")
        {
            var gone = """{"apiVersion":"v1","kind":"Secret","metadata":{"name":"cilium-ca","namespace":"kube-system"}}""";
            Fake.Release = Fake.Release! with { Manifest = new($"{Fake.Release.Manifest.Reveal()}\n---\n{gone}") };
        }
        else
        {
            Fake.Desired.CiliumValues["tls"] = JsonNode.Parse(isNew ? """{"ca":{"cert":"b3du"}}""" : """{"caBundle":{"key":"other"}}""");
        }

        var steps = new List<string>();
        (Fake.OnDeleted, Fake.OnUpgrade) = (id => steps.Add(id.Name), () => steps.Add("upgrade"));

        await UpAsync();

        Assert.Equal(isNew ? $"{Server} upgrade" : "upgrade", string.Join(' ', steps.Where(step => step is Server or "upgrade")));
    }

    [Theory]
    [InlineData("cilium-ca", "ca.crt", "{}", "delete secret cilium-ca")]
    [InlineData("cilium-ca", "ca.crt", """{"tls":{"ca":{"cert":"b3du"}}}""", "where it was issued")]
    [InlineData(Server, "tls.crt", """{"hubble":{"tls":{"auto":{"enabled":false}}}}""", "where it was issued")]
    [InlineData(Server, "tls.crt", """{"hubble":{"tls":{"auto":{"method":"cronJob"}}}}""", "where it was issued")]
    public async Task One_that_helm_would_not_renew_is_a_warning_and_no_action(string name, string key, string values, string remedy)
    {
        foreach (var (top, value) in JsonNode.Parse(values)!.AsObject())
        {
            Fake.Desired.CiliumValues[top] = value!.DeepClone();
        }

        await UpAsync();
        await IssueAsync(name, key, Certificate(life: 1095, left: 10));

        var plan = (await JudgeAsync()).Pending;

        Assert.Empty(plan.Actions);
        Assert.Contains(plan.Warnings, warning => warning.Contains(remedy, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("bm8gY2VydGlmaWNhdGU=")]
    [InlineData("no base64")]
    public async Task A_Secret_without_a_certificate_does_not_stop_the_check(string text)
    {
        await UpAsync();
        await IssueAsync(Server, "tls.crt", text);

        Assert.DoesNotContain((await JudgeAsync()).Certificates, certificate => certificate.Name == Server);
    }

    [Fact]
    public async Task Its_times_are_metrics_that_outlast_a_check_which_did_not_see_it()
    {
        await UpAsync();
        await IssueAsync(Server, "tls.crt", Certificate(life: 365, left: 100));
        var (metrics, seen) = (new DriftMetrics(), (await JudgeAsync()).Certificates);
        var expires = seen.Single(certificate => certificate.Name == Server).Expires;

        metrics.Certificates.Set(seen, isComplete: true);
        metrics.Certificates.Set([], isComplete: false);
        var kept = await ExportAsync();
        metrics.Certificates.Set([], isComplete: true);

        Assert.Contains(
            $"expiry_timestamp_seconds{{certificate=\"{Server}\"}} {expires.ToUnixTimeSeconds()}\n",
            kept,
            StringComparison.Ordinal
        );
        Assert.Contains($"\"{Server}\"}} {expires.AddDays(-30).ToUnixTimeSeconds()}\n", kept, StringComparison.Ordinal);
        Assert.DoesNotContain(Server, await ExportAsync(), StringComparison.Ordinal);

        async Task<string> ExportAsync()
        {
            using var text = new MemoryStream();
            await metrics.Registry.CollectAndExportAsTextAsync(text, Cancel);
            return Encoding.UTF8.GetString(text.ToArray());
        }
    }

    private string Certificate(int life, int left)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var end = Fake.Time.GetUtcNow().AddDays(left);
        using var certificate = new CertificateRequest("CN=hubble", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            end.AddDays(-life),
            end
        );
        return Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate.ExportCertificatePem()));
    }

    private async Task IssueAsync(string name, string key, string text)
    {
        var secret = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Secret",
            ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = "kube-system" },
            ["data"] = new JsonObject { [key] = text },
        };
        await Fake.ApplyAsync(new Manifest(new ManifestId("v1", "Secret", "kube-system", name), secret), Cancel);
        Fake.Release = Fake.Release! with { Manifest = new(secret.ToJsonString()) };
    }
}
