using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Integration.Tests.Talos.Connections;
using Slipway.Talos.Talosconfig;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Rehearsed nodes behind a proxy that lets only the control planes and Kubernetes be reached.</summary>
[Collection(nameof(TalosctlLab))]
[Trait("Needs", "talosctl")]
public sealed class ReachingNodesTests : IAsyncDisposable
{
    private readonly TalosctlLab _lab;
    private readonly LoopbackProxy _proxy = new() { Login = $"ops:{Guid.NewGuid():N}" };
    private string _url;

    public ReachingNodesTests(TalosctlLab lab)
    {
        (_lab, _url) = (lab, _proxy.Url());
        Block("$w1", "$w2");
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_service_in_front_of_the_nodes_is_the_only_one_shown() =>
        Assert.Matches(
            @"^w1 +kubelet ",
            Assert.Single((await _lab.SlipwayAsync("service", "kubelet", "-n", "w1")).Split('\n'), line => line is ['w', ..])
        );

    [Theory]
    [InlineData("nodes -n w1,$w2", "w2 ")]
    [InlineData("service ext-slipway-xdp restart -n w2", "restarted")]
    [InlineData("logs kubelet -n $w1", "kubelet")]
    [InlineData("service -n w1 --restart ext-slipway-xdp", "restarted")]
    [InlineData("service -n cp1,w1 -e https://$cp2:50000", "w1 ")]
    public async Task With_a_spec_workers_are_reached_through_control_planes(string line, string expected)
    {
        var run = await RunAsync(line);

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.Contains(expected, run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_for_one_node_leaves_out_the_changes_of_others()
    {
        var (spec, edited) = (await File.ReadAllTextAsync(_lab.At("lab/cluster.yaml"), Cancel), _lab.At("lab/labelled.yaml"));
        await File.WriteAllTextAsync(edited, $"{spec}\npatches: {{all: [{{machine: {{nodeLabels: {{rack: r7}}}}}}]}}\n", Cancel);

        var run = await RunAsync($"plan -f {edited} -n $w1 -o json --detailed-exitcode");

        Assert.True(run.ExitCode == ExitCodes.ChangesPending, run.Out + run.Error);
        Assert.Contains("\"target\": \"w1\"", run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("\"target\": \"cp1\"", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_would_be_out_of_reach_when_blank_is_not_wiped()
    {
        var run = await RunAsync("node reset -n $w1 --yes");

        Assert.Contains("out of reach after the wipe", run.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Unsafe, run.ExitCode);
        Assert.Contains($"{_lab.Spec.Endpoint.Host}:6443", _proxy.Asked);
    }

    [Fact]
    public async Task A_run_does_not_wait_for_a_proxy_that_rejects_its_password()
    {
        var password = Guid.NewGuid().ToString("N");
        _url = _proxy.Url(login: $"ops:{password}");

        var run = await RunAsync("up --yes");

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains("rejects the user or password", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(password, run.Out + run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_workers_config_goes_through_an_endpoint_and_a_control_planes_does_not()
    {
        Block("$w1", "$cp3");
        await using var session = await LoadAsync();

        await SendAsync("w1");
        var error = await Assert.ThrowsAsync<SlipwayException>(() => SendAsync("cp3"));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains("not sent through an endpoint", error.Message, StringComparison.Ordinal);

        async Task SendAsync(string name)
        {
            var node = session.Fleet.Node(session.Spec.Nodes.Single(node => node.Name == name));
            Assert.NotNull((await node.ObserveAsync(ObservationDepth.Stage, Cancel)).Endpoint);
            await node.ApplyConfigurationAsync(
                new(session.Desired.Configs[name], ApplyMode.Auto, Maintenance: false, DryRun: true),
                Cancel
            );
        }
    }

    /// <summary>The trials of networks and of policies rely on it.</summary>
    [Fact]
    public async Task No_endpoint_hides_that_a_direct_route_was_lost()
    {
        Block();
        await using var session = await LoadAsync();
        var node = session.Fleet.Node(session.Spec.Nodes.Single(node => node.Name == "w1"));
        Assert.Equal(NodeMode.Configured, (await node.ObserveAsync(ObservationDepth.Stage, Cancel)).Mode);

        Block("$w1");
        node.Disconnect();

        Assert.Equal(NodeMode.Unreachable, (await node.ObserveAsync(ObservationDepth.Stage, Cancel)).Mode);
    }

    [Theory]
    [InlineData("$cp1:50000", "$w1")]
    [InlineData("https://$cp2:50000", "w1,$w2")]
    [InlineData("$w1:1,$cp3", "$cp1,$w1")]
    public async Task A_context_reaches_the_nodes_that_talosctl_reaches(string endpoints, string nodes)
    {
        var home = WriteTalosconfig(endpoints.Split(','));
        var theirs = await _lab.Talosctl.MustAsync(
            "--talosconfig",
            $"{home}/.talos/config",
            "--context",
            "far",
            "-n",
            _lab.Expand(nodes),
            "services"
        );

        // Beside a cluster.yaml, whose nodes have other names than these.
        var ours = await RunAsync($"service --context far -n {nodes}", home);

        Assert.True(ours.ExitCode == 0, ours.Out + ours.Error);
        Assert.Equal(Rows(theirs), Rows(ours.Out));

        static IEnumerable<string> Rows(string table) =>
            table
                .Trim()
                .Split('\n')
                .Skip(1)
                .Where(line => !line.StartsWith('#'))
                .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Take(3)))
                .Order();
    }

    [Fact]
    public async Task Import_finds_all_nodes_through_one_endpoint_and_writes_their_own_addresses()
    {
        var home = WriteTalosconfig(["$cp1:50000"], ["w1"]);

        var run = await RunAsync($"import --context far --dir {home}/imported", home);

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        var imported = await File.ReadAllTextAsync($"{home}/imported/cluster.yaml", Cancel);
        Assert.All(_lab.Spec.Nodes, node => Assert.Matches($"address: \"?{node.Address}\\b", imported));
    }

    [Fact]
    public async Task An_import_that_leaves_out_a_node_says_so_and_fails()
    {
        // An address of the lab's own loopback network that no node has.
        var gone = Path.ChangeExtension(_lab.Expand("$w1"), "99");
        Block(gone);
        var home = WriteTalosconfig(["$cp1:50000"], [_lab.Expand("$cp1"), gone]);

        var run = await RunAsync($"import --context far --dir {home}/imported", home);

        Assert.True(run.ExitCode == ExitCodes.Unreachable, run.Out + run.Error);
        Assert.Contains(
            $"{gone} is left out",
            await File.ReadAllTextAsync($"{home}/imported/cluster.yaml", Cancel),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("$cp1:50000", true)]
    [InlineData("$w2:50000", false)]
    public async Task Doctor_asks_a_worker_through_the_endpoint_of_a_context(string endpoint, bool isReached)
    {
        var run = await RunAsync("doctor --context far -n $w1", WriteTalosconfig([endpoint]));

        Assert.True(isReached ? run.ExitCode is 0 or 4 : run.ExitCode == ExitCodes.Unreachable, $"{run.ExitCode}: {run.Out}{run.Error}");
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    private void Block(params string[] nodes) => _proxy.Route = host => nodes.Select(_lab.Expand).Contains(host) ? null : host;

    /// <returns>A new home folder. Its context is not the current one.</returns>
    private string WriteTalosconfig(string[] endpoints, string[]? nodes = null)
    {
        var home = _lab.At(Path.GetRandomFileName());
        var context = TalosconfigFile.Load(_lab.At("lab/.slipway/rehearsal/talosconfig")).Contexts[0].Value with
        {
            Endpoints = [.. endpoints.Select(_lab.Expand)],
            Nodes = nodes ?? [],
            ProxyUrl = _proxy.Url("socks5"),
        };
        TalosconfigFile.Save($"{home}/.talos/config", new() { Context = "empty", Contexts = [new("empty", new()), new("far", context)] });
        return home;
    }

    private async Task<ClusterSession> LoadAsync() =>
        Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = await File.ReadAllTextAsync(_lab.At("lab/cluster.yaml"), Cancel),
                Folder = _lab.At("lab"),
                StateFolder = _lab.At("lab/.slipway"),
                // On a busy machine no endpoint may overtake a direct connection.
                RequestTimeout = TimeSpan.FromMinutes(1),
            }
        );

    // HTTPS_PROXY would leave out loopback addresses.
    private ClusterSession Load(SpecInput input) => ClusterSession.Load(input with { Proxy = ProxySettings.FromUrl(_url) });

    private async Task<CliRun> RunAsync(string line, string? home = null)
    {
        await using StringWriter output = new(),
            error = new();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = output,
            Error = error,
            Variable = TestChannels.WithPatience(name => name == "HOME" ? home : null),
            WorkingFolder = _lab.At("lab"),
            Time = TimeProvider.System,
            Sessions = Load,
        };
        var code = await new CliApplication(environment).RunAsync(_lab.Expand(line).Split(' '), Cancel);
        return new CliRun(code, output.ToString(), error.ToString());
    }
}
