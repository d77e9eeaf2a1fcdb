using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>The profile that 'node add' gives a worker. The commands only read the machines, so all tests share them.</summary>
public sealed class NodeAddTests(NodeAddTests.Machines machines) : IClassFixture<NodeAddTests.Machines>
{
    private const string Cpus64 = "cpus: {housekeeping: '0,32', network: '1,33', workload: '2-31,34-63'}";

    private const string Spec = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.33.5}
        network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1}}

        """;

    private enum Machine
    {
        ControlPlane,
        Usual,
        Twin,
        Small,
        TwoSockets,
        Tiny,
    }

    [Fact]
    public async Task Workers_get_the_same_profiles_whether_init_drafts_them_or_they_are_added_later()
    {
        var all = await InitAsync(Machine.Usual, Machine.Twin, Machine.Small, Machine.TwoSockets);
        var first = await InitAsync(Machine.Usual);

        var (run, spec) = await AddAsync(first, [Machine.Twin, Machine.Small, Machine.TwoSockets], "--profile", "agave");

        var expected = SpecReader.Read("cluster.yaml", all).Spec!;
        Assert.Equal([null, "validator-64", "validator-64", "validator-32", "validator-128"], spec.Nodes.Select(node => node.Profile));
        Assert.Equal(expected.Nodes.Select(Describe), spec.Nodes.Select(Describe));
        Assert.Equal(3, spec.Profiles.Count);
        Assert.Contains("  validator-32:", run.Out, StringComparison.Ordinal);

        static object? Describe(NodeSpec node) => node.Layout is { } layout ? (layout.Client, layout.Cpus, layout.Nic?.Queues) : null;
    }

    [Theory]
    [InlineData($"own: {{client: agave, {Cpus64}}}", "own")]
    [InlineData($"own: {{client: agave, {Cpus64}, nic: {{queues: 2}}}}", "own")]
    [InlineData("agave: {kernelArgs: [nowatchdog]}", "agave")]
    // Another client, too many queues, divided cores and fewer CPUs.
    [InlineData($"validator-64: {{client: firedancer, {Cpus64}}}", "validator-64-2")]
    [InlineData($"own: {{client: agave, {Cpus64}, nic: {{queues: 256}}}}", "validator-64")]
    [InlineData("own: {client: agave, cpus: {housekeeping: '0-1', network: '2-3', workload: '4-63'}}", "validator-64")]
    [InlineData("own: {client: agave, cpus: {housekeeping: '0,32', network: '1,33', workload: '2-15,34-47'}}", "validator-64")]
    public async Task A_profile_of_the_spec_is_reused_only_if_it_is_named_or_fits_the_client_and_the_hardware(string profile, string chosen)
    {
        var (_, spec) = await AddAsync($"{Spec}profiles:\n  {profile}\n", [Machine.Usual], "--profile", "agave");

        Assert.Equal(chosen, spec.Nodes[^1].Layout?.Name);
    }

    [Fact]
    public async Task A_profile_that_the_operator_has_moved_to_the_NUMA_node_of_the_NIC_is_reused()
    {
        const string Moved = "cpus: {housekeeping: '32,96', network: '33,97', workload: '34-63,98-127', numaNode: 1}";

        var (_, spec) = await AddAsync(
            $"{Spec}profiles: {{own: {{client: agave, {Moved}}}}}\n",
            [Machine.TwoSockets],
            "--profile",
            "agave"
        );

        Assert.Equal("own", spec.Nodes[^1].Profile);
    }

    [Theory]
    [InlineData("", "\n")]
    [InlineData("", "\r\n")]
    [InlineData("cilium: {masquerade: ebpf}\n...\n", "\n")]
    [InlineData("profiles: {}\n", "\n")]
    [InlineData("profiles: {old: {client: rpc}}\n", "\n")]
    [InlineData("profiles:\n    # Ours.\n    old:\n        client: rpc # No votes.\ncilium: {masquerade: ebpf}\n", "\r\n")]
    public async Task A_drafted_profile_is_added_in_the_style_of_the_spec(string profiles, string lineEnding)
    {
        var (_, spec) = await AddAsync((Spec + profiles).ReplaceLineEndings(lineEnding), [Machine.Usual], "--profile", "agave-xdp");

        var layout = spec.Nodes[^1].Layout;
        Assert.Equal((ValidatorClient.AgaveXdp, "4-31,36-63", 4), (layout?.Client, $"{layout?.Cpus?.Workload}", layout?.Nic?.Queues));
        Assert.Equal(profiles.Contains("old", StringComparison.Ordinal), spec.Profiles.ContainsKey("old"));
    }

    [Fact]
    public async Task A_worker_is_added_to_a_spec_that_names_its_own_installer()
    {
        var text = Spec.Replace("v1.13.9}", "v1.13.9, installer: registry.example/own:v1.13.9}", StringComparison.Ordinal);

        var (_, spec) = await AddAsync(text, [Machine.Usual], "--profile", "agave");

        Assert.Equal("validator-64", spec.Nodes[^1].Profile);
    }

    [Fact]
    public async Task A_worker_gets_the_profile_and_the_filter_of_its_equals()
    {
        var (run, spec) = await AddAsync(await InitAsync(Machine.Usual, Machine.Small), [Machine.Twin, Machine.TwoSockets]);

        Assert.Equal(["validator-64", "validator-32", "validator-64", null], spec.Workers.Select(node => node.Profile));
        Assert.Equal([1, 1, 1, 0], spec.Workers.Select(node => node.Extensions.Count));
        Assert.Contains("worker4 gets no profile, and therefore no XDP filter", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "agave-xdp")]
    [InlineData("--profile none", "none")]
    [InlineData("--control-plane", null)]
    public async Task A_built_in_profile_fits_any_worker_that_does_not_opt_out(string options, string? profile)
    {
        const string Others = """
              - {name: cp2, address: 10.0.0.12, role: controlplane, install: {serial: S2}}
              - {name: cp3, address: 10.0.0.13, role: controlplane, install: {serial: S3}}
              - {name: w1, address: 10.0.0.21, role: worker, install: {serial: S4}, profile: agave-xdp}

            """;
        Machine[] added = [Machine.Usual, Machine.Tiny];

        var (_, spec) = await AddAsync(Spec + Others, added, options.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal([profile, profile], spec.Nodes.TakeLast(2).Select(node => node.Profile));
    }

    [Fact]
    public async Task A_worker_without_equals_stays_plain_and_the_profile_that_fits_is_reported()
    {
        var (run, spec) = await AddAsync($"{Spec}profiles:\n  own: {{client: agave, {Cpus64}}}\n", [Machine.Usual]);

        Assert.Null(spec.Nodes[^1].Profile);
        Assert.Contains("'profile: own'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_with_too_few_cores_gets_the_built_in_profile_and_a_warning()
    {
        var (run, spec) = await AddAsync(Spec, [Machine.Tiny], "--profile", "agave");

        Assert.Equal("agave", spec.Nodes[^1].Profile);
        Assert.Matches("warning: worker1 .*reserves no CPUs.*fewer than 4 cores", run.Error);
    }

    private string ListAddresses(IEnumerable<Machine> chosen) =>
        string.Join(',', chosen.Select(machine => machines.Host.Nodes[(int)machine].Address));

    private async Task<string> InitAsync(params Machine[] workers)
    {
        var addresses = ListAddresses([Machine.ControlPlane, .. workers]);
        var run = await CliRun.StartAsync("init", "--nodes", addresses, "--control-planes", "1", "--profile", "agave");
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private async Task<(CliRun Run, ClusterSpec Spec)> AddAsync(string text, Machine[] added, params string[] options)
    {
        using var folder = new CommandFolder(text);
        var run = await CliRun.StartAsync(["node", "add", ListAddresses(added), "-f", folder.At("cluster.yaml"), .. options]);
        Assert.True(run.ExitCode == 0, run.Error);
        return (run, SpecReader.ReadForInstallers("cluster.yaml", folder.Read("cluster.yaml")).Spec!);
    }

    public sealed class Machines : IAsyncLifetime
    {
        private readonly VirtualClock _clock = VirtualClock.Leaping();

        public RehearsalHost Host { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            var options = new RehearsalOptions
            {
                ControlPlanes = 1,
                Workers = 5,
                Talos = new ReleaseVersion(1, 13, 9),
                Kubernetes = new ReleaseVersion(1, 33, 5),
                Time = _clock,
                Equip = (name, hardware) =>
                    name switch
                    {
                        "w3" => hardware with { Cores = 16, Threads = 32 },
                        "w4" => hardware with { Cores = 64, Threads = 128, NumaNodes = 2 },
                        "w5" => hardware with { Cores = 2, Threads = 4 },
                        _ => hardware,
                    },
            };
            Host = await RehearsalHost.StartAsync(options, TestContext.Current.CancellationToken);
        }

        public async ValueTask DisposeAsync()
        {
            await Host.DisposeAsync();
            _clock.Dispose();
        }
    }
}
