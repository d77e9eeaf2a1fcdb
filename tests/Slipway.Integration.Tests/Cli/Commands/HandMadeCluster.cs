using System.Diagnostics;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Talosctl;
using Slipway.Kubernetes.Helm;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>One control plane and two workers, rehearsed, that the real talosctl and helm make a cluster without Slipway.</summary>
internal sealed class HandMadeCluster : IAsyncDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly RehearsalNotes _notes = new();
    private Task _rehearsal = Task.CompletedTask;
    private ClusterSpec _machines = null!;

    public TalosctlProgram Talosctl => new(_folder.Path, _folder["talosconfig"]);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public string this[string file] => _folder[file];

    /// <param name="node">0 is the control plane.</param>
    public string Address(int node) => _machines.Nodes[node].Address;

    /// <param name="options">For 'talosctl gen config'.</param>
    /// <param name="patches">One patch for each node; empty for none.</param>
    public async Task CreateAsync(string name, string[] options, string[] patches)
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = _notes,
            Variable = TestChannels.WithPatience(Environment.GetEnvironmentVariable),
            WorkingFolder = _folder.Path,
            Time = TimeProvider.System,
        };
        _rehearsal = new CliApplication(environment, new RehearseCommand()).RunAsync(
            ["rehearse", "--blank", "--dir", "lab", "--control-planes", "1", "--talos-version", TalosctlLab.Talos],
            _stop.Token
        );
        Assert.True(await Task.WhenAny(_notes.Standing, _rehearsal) != _rehearsal, _notes.ToString());
        _machines = SpecReader.Read("cluster.yaml", await File.ReadAllTextAsync(_folder["lab/cluster.yaml"], Cancel)).Spec!;

        string[] versions = ["--kubernetes-version", "1.34.1", "--install-image", $"ghcr.io/siderolabs/installer:{TalosctlLab.Talos}"];
        var endpoint = $"https://{_machines.Endpoint.Authority}";
        var link = $"{{interface: {_machines.Nodes[0].Interface!.Name}, dhcp: true, vip: {{ip: {_machines.Endpoint.Host}}}}}";
        string[] vip = ["--config-patch-control-plane", $"{{machine: {{network: {{interfaces: [{link}]}}}}}}"];
        await Talosctl.MustAsync(["gen", "config", name, endpoint, "--install-disk", "/dev/nvme0n1", .. versions, .. vip, .. options]);
        foreach (var (node, patch) in patches.Index())
        {
            string[] apply = ["apply-config", "-i", "-n", Address(node), "-f", node == 0 ? "controlplane.yaml" : "worker.yaml"];
            await Talosctl.MustAsync(patch.Length == 0 ? apply : [.. apply, "-p", patch]);
        }

        await Talosctl.MustAsync("config", "endpoint", Address(0));
        await Talosctl.MustAsync("config", "node", Address(0));
        await UntilAsync(async () => (await Talosctl.RunAsync("bootstrap")).Exit == 0);
        await Talosctl.MustAsync("kubeconfig", "kubeconfig");
        await UntilAsync(async () => (await KubectlAsync("get", "nodes", "-o", "name")).Split("node/").Length > patches.Length);
        // Flannel and kube-proxy come some time after the Nodes, and before CoreDNS.
        await UntilAsync(async () =>
            (await KubectlAsync("get", "serviceaccounts", "-o", "name")).Contains("serviceaccount/coredns", StringComparison.Ordinal)
        );
    }

    /// <param name="values">Each as for helm's --set.</param>
    public async Task InstallCiliumAsync(params string[] values)
    {
        var chart = StandInChart.Copy(_folder.Path, "v1.16.19");
        var said = await RunAsync(HelmLocator.Find(), ["install", "cilium", chart, .. values.Select(value => $"--set={value}")]);
        Assert.Contains("STATUS: deployed", said, StringComparison.Ordinal);
    }

    /// <summary>As 'helm install --wait' leaves its record when it times out.</summary>
    public async Task MarkReleaseFailedAsync()
    {
        const string Record = "secret/sh.helm.release.v1.cilium.v1";
        var stored = Convert.FromBase64String(await KubectlAsync("get", Record, "-o", "jsonpath={.data.release}"));
        using var packed = new MemoryStream(Convert.FromBase64String(Encoding.ASCII.GetString(stored)));
        await using var reader = new GZipStream(packed, CompressionMode.Decompress);
        var release = (await JsonNode.ParseAsync(reader, cancellationToken: Cancel))!;
        release["info"]!["status"] = "failed";
        using var changed = new MemoryStream();
        await using (var writer = new GZipStream(changed, CompressionMode.Compress))
        {
            await writer.WriteAsync(Encoding.UTF8.GetBytes(release.ToJsonString()), Cancel);
        }

        var data = Convert.ToBase64String(Encoding.ASCII.GetBytes(Convert.ToBase64String(changed.ToArray())));
        var patch = $$"""{"metadata": {"labels": {"status": "failed"} }, "data": {"release": "{{data}}"} }""";
        Assert.Contains("patched", await KubectlAsync("patch", Record, "--type=merge", "-p", patch), StringComparison.Ordinal);
    }

    public Task<string> KubectlAsync(params string[] arguments) =>
        RunAsync(
            Slipway.Kubernetes.ToolLocator.Find(
                "kubectl",
                "SLIPWAY_KUBECTL",
                Environment.GetEnvironmentVariable,
                AppContext.BaseDirectory
            )!,
            arguments
        );

    /// <returns>Both of its outputs.</returns>
    public async Task<string> SlipwayAsync(int exitCode, params string[] args)
    {
        var variables = new Dictionary<string, string> { ["SLIPWAY_HELM"] = HelmLocator.Find(), ["TALOSCONFIG"] = _folder["talosconfig"] };
        var run = await CliRun.StartAsync(TimeProvider.System, variables, _folder.Path, "", args);
        Assert.True(run.ExitCode == exitCode, $"slipway {string.Join(' ', args)} ended with {run.ExitCode}:\n{run.Out}{run.Error}");
        return run.Out + run.Error;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _rehearsal;
        await _notes.DisposeAsync();
        _stop.Dispose();
        _folder.Dispose();
    }

    public static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(TalosctlProgram.Patience);
        while (!await isDone())
        {
            await Task.Delay(TimeSpan.FromSeconds(1), patience.Token);
        }
    }

    private async Task<string> RunAsync(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, [.. arguments, "-n", "kube-system", "--kubeconfig", _folder["kubeconfig"]])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.ClearVariables();
        start.Environment["HOME"] = _folder.Path;
        var run = await Process.RunAndCaptureTextAsync(start, Cancel);
        return run.StandardOutput + run.StandardError;
    }
}
