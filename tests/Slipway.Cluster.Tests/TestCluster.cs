using CliWrap;
using CliWrap.Buffered;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Secrets;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Talos.Pki;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Cluster.Tests;

/// <summary>
/// A control plane and two validator nodes that 'slipway up' has made of blank machines. The tests of a collection share it, one after the
/// other, and each leaves it as the spec says.
/// </summary>
public abstract class TestCluster : IAsyncLifetime
{
    /// <summary>Every real node has it.</summary>
    public const string Image = "registry.example/agave:v4.2.1";

    /// <summary>The same under another tag.</summary>
    public const string NextImage = "registry.example/agave:v4.5.0";

    /// <summary>Far more than anything takes, also while other suites use the CPUs.</summary>
    public const string Timeout = "--timeout=3m";

    private protected const int Machines = 3;

    private const string Validators = """
        policies: {gossip: 8000-8030}
        profiles:
          agave:
            cpus: {housekeeping: "0-1,32-33", workload: "2-31,34-63", wholeCores: true}

        """;

    private readonly KubernetesConnector _connector = new(TimeProvider.System) { RequestTimeout = SlipwayProcess.RequestTimeout };
    private int _scratches;

    /// <summary>Has cluster.yaml; commands run here.</summary>
    internal TemporaryFolder Folder { get; } = new();

    internal RehearsalHost Host { get; private set; } = null!;

    internal SlipwayProcess DayZero { get; private set; } = null!;

    /// <summary>Made right after day 0, before a test can change anything.</summary>
    internal SlipwayProcess NextPlan { get; private set; } = null!;

    internal KubernetesAccess Admin { get; private set; } = null!;

    /// <summary>Slipway's own client, as an administrator.</summary>
    internal ICluster Api => Connect(Admin);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Fails when the cluster breaks down.</summary>
    private protected virtual Task Running { get; } = new TaskCompletionSource().Task;

    public async ValueTask InitializeAsync()
    {
        Host = await RehearsalHost.StartAsync(
            new RehearsalOptions
            {
                ControlPlanes = 1,
                Workers = Machines - 1,
                Talos = new ReleaseVersion(1, 13, 9),
                Kubernetes = new ReleaseVersion(1, 34, 3),
                Time = VirtualClock.Leaping(),
                Factory = SpecSchematics.In(Folder.At("cluster.yaml")),
                Site = CreateSite(),
            },
            Cancel
        );
        var chart = Path.GetRelativePath(Folder.Path, StandInChart.Copy(Folder.At("chart"), "1.16.19"));
        var spec = Host.ClusterYaml()
            .Replace("standIn: true", $"folder: {chart}", StringComparison.Ordinal)
            // Nothing listens there: the rehearsed machines have a factory of their own.
            .Replace("talos:\n", "talos:\n  factory: 127.0.0.1:1\n", StringComparison.Ordinal)
            .Replace("nodes:\n", Validators + "nodes:\n", StringComparison.Ordinal);
        await File.WriteAllTextAsync(Folder.At("cluster.yaml"), spec, Cancel);
        SharedSecrets.CopyTo(Folder.Path);
        var ca = SecretsYaml.Read("secrets.yaml", await File.ReadAllTextAsync(SharedSecrets.File, Cancel)).Item1!.Kubernetes;
        var admin = ClientIdentity.MintKubernetesAdmin(ca, TimeSpan.FromDays(1), DateTimeOffset.UtcNow).Pair;
        Admin = new KubernetesAccess("rehearsal", Host.Endpoint.GetLeftPart(UriPartial.Authority), ca.Certificate, admin);
        DayZero = await UpAsync();
        NextPlan = await SlipwayAsync("plan", "--detailed-exitcode");
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        _connector.Dispose();
        if (Host is not null)
        {
            await Host.DisposeAsync();
            Host.Time.Dispose();
        }

        Folder.Dispose();
    }

    internal ICluster Connect(KubernetesAccess access) => _connector.Connect(access);

    internal async Task<SlipwayProcess> SlipwayAsync(params string[] args)
    {
        var command = SlipwayProcess.InMemoryAsync(Folder.Path, args);
        await await Task.WhenAny(command, Running);
        return await command;
    }

    /// <summary>Runs a command that has to end with 0.</summary>
    internal async Task<SlipwayProcess> MustAsync(params string[] args)
    {
        var run = await SlipwayAsync(args);
        Assert.True(run.ExitCode == 0, $"slipway {string.Join(' ', args)} ended with {run.ExitCode}:\n{run.Out}\n{run.Error}");
        return run;
    }

    internal Task<SlipwayProcess> UpAsync() => MustAsync("up", "--yes", "--progress", "plain");

    internal async Task ChangeSpecAsync(string from, string to)
    {
        var spec = await File.ReadAllTextAsync(Folder.At("cluster.yaml"), Cancel);
        Assert.Contains(from, spec, StringComparison.Ordinal);
        await File.WriteAllTextAsync(Folder.At("cluster.yaml"), spec.Replace(from, to, StringComparison.Ordinal), Cancel);
    }

    /// <summary>The real kubectl, with the kubeconfig that the run wrote.</summary>
    internal async Task<BufferedCommandResult> TryKubectlAsync(string input, params string[] args) =>
        await CliWrap
            .Cli.Wrap(Tools.Kubectl)
            .WithArguments(args)
            .WithWorkingDirectory(Folder.Path)
            .WithEnvironmentVariables(variables =>
                variables.Set("KUBECONFIG", Folder.At(".slipway", "rehearsal", "kubeconfig")).Set("HOME", Folder.Path)
            )
            .WithStandardInputPipe(PipeSource.FromString(input))
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(Cancel);

    /// <param name="line">Arguments, separated by spaces.</param>
    /// <param name="more">Arguments that may contain spaces.</param>
    internal async Task<string> KubectlAsync(string line, params string[] more) =>
        Succeeded(line, await TryKubectlAsync("", [.. line.Split(' '), .. more])).StandardOutput.Trim();

    /// <returns>The warnings of the API server.</returns>
    internal async Task<string> ApplyAsync(string yaml, params string[] flags) =>
        Succeeded("apply", await TryKubectlAsync(yaml, ["apply", "-f", "-", .. flags])).StandardError;

    /// <summary>Creates a namespace for one test, and applies these objects in it.</summary>
    internal async Task<Scratch> ScratchAsync(string yaml = "")
    {
        var scratch = new Scratch(this, $"test-{++_scratches}");
        await Api.ApplyAsync(Manifest($$"""{apiVersion: v1, kind: Namespace, metadata: {name: {{scratch}} } }"""), Cancel);
        // Pods need it, and the controller manager makes it only after a moment.
        await Api.ApplyAsync(
            Manifest($$"""{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: {{scratch}} } }"""),
            Cancel
        );
        if (yaml.Length > 0)
        {
            await ApplyAsync(yaml, "-n", scratch.Name);
        }

        return scratch;
    }

    internal static Manifest Manifest(string yaml)
    {
        var content = YamlValues.ReadAll("manifest", yaml, []).Single();
        var (name, ns) = (content.Text("metadata", "name")!, content.Text("metadata", "namespace") ?? "");
        return new Manifest(new ManifestId(content.Text("apiVersion")!, content.Text("kind")!, ns, name), content);
    }

    internal async Task WaitAsync(string ns, string name, string condition)
    {
        await KubectlAsync($"wait -n {ns} {name} --for=create {Timeout}");
        var waited = await TryKubectlAsync("", "wait", "-n", ns, name, $"--for={condition}", Timeout);
        Assert.True(
            waited.IsSuccess,
            waited.IsSuccess ? "" : $"{waited.StandardError}\n{await KubectlAsync($"get -n {ns} {name} -o jsonpath={{.status}}")}"
        );
    }

    /// <summary>Waits for what kubectl cannot wait for.</summary>
    internal static async Task UntilAsync(string what, Func<Task<bool>> holds, int pauseMilliseconds = 300)
    {
        for (var end = DateTimeOffset.UtcNow + TimeSpan.FromMinutes(4); !await holds(); )
        {
            Assert.True(DateTimeOffset.UtcNow < end, $"timed out waiting until {what}");
            await Task.Delay(pauseMilliseconds, Cancel);
        }
    }

    private protected abstract IRehearsalSite? CreateSite();

    private static BufferedCommandResult Succeeded(string what, BufferedCommandResult result)
    {
        Assert.True(result.IsSuccess, $"kubectl {what}: {result.StandardError}");
        return result;
    }

    /// <summary>A namespace whose pods are gone after the test, so that no later drain meets them.</summary>
    internal sealed record Scratch(TestCluster Cluster, string Name) : IAsyncDisposable
    {
        public override string ToString() => Name;

        public async ValueTask DisposeAsync()
        {
            await Cluster.KubectlAsync($"delete namespace {Name} --wait=false");
            await Cluster.KubectlAsync($"delete -n {Name} deployments,statefulsets,pods --all --force");
        }
    }
}
