using System.Text.Json.Nodes;
using Slipway.Cluster.Tests.Real;
using Slipway.Core.Cilium;
using Slipway.Core.Daemon;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Cluster.Tests;

/// <summary>The real API server judges the printed Roles. The test stands in for Talos' controller, which issues the talosconfig.</summary>
[Collection(nameof(RealCluster))]
[Trait("Runs", "daemons")]
public sealed class KeylessServeTests(RealCluster cluster)
{
    private const string Listen = "127.0.0.1:9470";
    private const string Policy = "ciliumclusterwidenetworkpolicy/slipway-validators";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_daemon_with_the_printed_accounts_sees_an_edited_policy_and_may_read_no_Secret()
    {
        using var pod = new TemporaryFolder();
        var spec = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);
        var withAccess = $"{spec}patches: {{controlPlane: [{ReaderAccounts.Patch}]}}\n";
        await File.WriteAllTextAsync(cluster.Folder.At("keyless.yaml"), withAccess, Cancel);
        var printed = await cluster.MustAsync("serve", "manifest", "-f", "keyless.yaml", "--image", "slipway:1", "--without-keys");
        foreach (var one in YamlValues.ReadAll("manifest", printed.Out, []).Where(IsAccountOrRole))
        {
            await cluster.ApplyAsync(one.ToJsonString(), "--server-side");
        }

        await WriteAsync("cluster.yaml", withAccess);
        await WriteAsync($"{ReaderAccounts.KubernetesFolder}/ca.crt", cluster.Admin.Ca);
        await WriteAsync($"{ReaderAccounts.KubernetesFolder}/token", await cluster.KubectlAsync("create token -n slipway-system slipway"));
        Directory.CreateDirectory(pod.At(ReaderAccounts.TalosFolder));
        await cluster.MustAsync("talosconfig", "--roles", "os:reader", pod.At($"{ReaderAccounts.TalosFolder}/config"));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{Listen}") };
        using var daemon = new Daemon(pod.At("serve.log"), SlipwayProcess.Program, "serve", "--listen", Listen, "--service-accounts", ".");
        try
        {
            await UntilThePageSaysAsync("The checked parts match the spec", "does not check machine configs");
            await cluster.KubectlAsync($"patch {Policy} --type merge -p", """{"spec": {"description": "edited"}}""");
            await UntilThePageSaysAsync("1 change is pending", "slipway-validators");

            Assert.Contains("\nslipway_broken_watches 0\n", await http.GetStringAsync("metrics", Cancel), StringComparison.Ordinal);
            var asked = "auth can-i list secrets -n kube-system --as system:serviceaccount:slipway-system:slipway".Split(' ');
            Assert.Equal("no", (await cluster.TryKubectlAsync("", asked)).StandardOutput.Trim());
        }
        catch (Exception error)
        {
            throw new InvalidOperationException($"{error.Message}\n{await File.ReadAllTextAsync(pod.At("serve.log"), Cancel)}", error);
        }
        finally
        {
            await cluster.UpAsync();
        }

        async Task WriteAsync(string path, string text)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(pod.At(path))!);
            await File.WriteAllTextAsync(pod.At(path), text, Cancel);
        }

        Task UntilThePageSaysAsync(params string[] texts) => TestCluster.UntilAsync($"the page says '{texts[0]}'", async () =>
            {
                daemon.ThrowIfEnded();
                var page = await TryGetAsync(http);
                return texts.All(text => page.Contains(text, StringComparison.Ordinal));
            });
    }

    private static bool IsAccountOrRole(JsonObject one) =>
        $"{one["apiVersion"]} {one["kind"]}" is "v1 Namespace" or "v1 ServiceAccount"
        || $"{one["apiVersion"]}".StartsWith("rbac.", StringComparison.Ordinal);

    /// <summary>Empty while the daemon does not listen yet.</summary>
    private static async Task<string> TryGetAsync(HttpClient http)
    {
        try
        {
            return await http.GetStringAsync("", Cancel);
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }
}
