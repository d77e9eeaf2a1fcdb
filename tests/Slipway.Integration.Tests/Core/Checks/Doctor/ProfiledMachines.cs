using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Rehearsal.Nodes;
using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.MachineConfig;
using Slipway.Rehearsal;
using Slipway.Talos.Adapters;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Checks.Doctor;

/// <summary>Workers with one profile each, from cluster.yaml to doctor's lines over the true protocol.</summary>
public sealed class ProfiledMachines : IAsyncLifetime
{
    private const string Cpus = "cpus: {housekeeping: '0-1,32-33', network: '2-3,34-35', workload: '4-31,36-63'}";

    /// <summary>Those of w1, w2 and so on.</summary>
    private static readonly string[] s_profiles =
    [
        $"client: agave, {Cpus}, nic: {{queues: 4}}",
        "client: agave, nic: {queues: 4, features: {generic-receive-offload: false, lro: true, tso: false, tx: true}}",
        "client: agave-xdp",
        "client: firedancer",
        "client: agave, nic: {queues: 4, features: {rx-groo: false}}",
        $"client: agave, {Cpus}, nic: {{queues: 2}}",
    ];

    private readonly Dictionary<string, FilterStatus?> _filters = [];
    private Dictionary<string, IReadOnlyList<CheckLine>> _lines = [];

    internal IReadOnlyList<CheckLine> Lines(string node, string check) => [.. _lines[node].Where(line => line.Check == check)];

    internal FilterInterface Guarded(string node) => Assert.Single(_filters[node]!.Guarded);

    public async ValueTask InitializeAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var bench = await RehearsalBench.StartAsync(
            "v1.13.9",
            1,
            s_profiles.Length,
            FaultText.Parse("misconfig:single-queue@w6")
        );
        var text = SpecText(bench.Host.ClusterYaml());
        using var folder = new CommandFolder(text, ConfigText.Secrets);
        var run = await folder.Run("config", "render", "--show-secrets", "--output-dir", "configs");
        Assert.True(run.ExitCode == 0, run.Error);
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        var configs = spec.Nodes.ToDictionary(node => node.Name, node => new Sensitive(folder.Read($"configs/{node.Name}.yaml")));
        await Task.WhenAll(configs.Select(pair => bench.ConfigureAsync(pair.Key, pair.Value.Reveal())));

        var identity = ClientIdentity.Mint(ConfigText.Secrets.Os, ["os:admin"], TimeSpan.FromDays(1), TimeProvider.System.GetUtcNow()).Pair;
        await using var fleet = new TalosFleet(bench.Clock, ConfigText.Secrets.Os.Certificate, () => identity, TestChannels.Patient);
        using (bench.Clock.Busy())
        {
            var report = await Checkup.RunAsync(fleet, Sample.Desired() with { Spec = spec, Configs = configs }, spec.Nodes, cancel);
            _lines = report.Nodes.ToDictionary(node => node.Node, node => node.Checks);
            foreach (var node in spec.Nodes)
            {
                var files = await fleet.Node(node).ReadFilesAsync([FilterExtension.StatusFile], cancel);
                _filters[node.Name] = FilterStatus.Read(files[FilterExtension.StatusFile].Text ?? "{}");
            }
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string SpecText(string rehearsed)
    {
        var parts = rehearsed.Split("profile: agave");
        var profiles = s_profiles.Select((keys, index) => $"  p{index}: {{installer: 'registry.example/filter:v1.13.9', {keys}}}\n");
        return $"xdp: {{mode: observe}}\nprofiles:\n{string.Concat(profiles)}{parts[0]}"
            + string.Concat(parts.Skip(1).Select((part, index) => $"profile: p{index}{part}"));
    }
}
