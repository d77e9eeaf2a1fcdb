using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Nodes;

/// <summary>Which nodes and which cluster a command line means. No test here contacts a node.</summary>
public sealed class NodeChoiceTests : IDisposable
{
    private readonly CommandFolder _folder = new();

    [Theory]
    [InlineData("-n val-1,10.0.0.22")]
    [InlineData("--nodes 10.0.0.21 -n val-2,val-1")]
    public async Task Nodes_are_chosen_by_names_addresses_and_lists(string choice)
    {
        var run = await _folder.Run(["config", "render", "--output-dir", "out", .. choice.Split(' ')]);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(["val-1.yaml", "val-2.yaml"], Directory.GetFiles(_folder.At("out"), "*.yaml").Select(Path.GetFileName).Order());
    }

    [Fact]
    public void A_private_address_chooses_its_node_unless_others_have_it_too()
    {
        var spec = SpecReader.Read("cluster.yaml", CommandFolder.Spec).Spec!;
        var link = new InterfaceSpec { Name = "eth1", Addresses = ["172.16.0.21/24"] };
        var one = spec with { Nodes = [spec.Nodes[0], spec.Nodes[1] with { PrivateInterface = link }] };
        var all = spec with { Nodes = [.. spec.Nodes.Select(node => node with { PrivateInterface = link })] };

        Assert.Equal("val-1", ChosenNodes.SelectOne(one, ["172.16.0.21"]).Name);
        var error = Assert.Throws<BadInputException>(() => ChosenNodes.SelectOne(all, ["172.16.0.21"]));
        Assert.Contains("several nodes have the address", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("reboot -n ", "a name is empty")]
    [InlineData("up -n ,", "a name is empty")]
    [InlineData("service --restart kubelet", "no node is named")]
    [InlineData("node remove", "no node is named")]
    [InlineData("reboot --all -n val-1", "not both")]
    [InlineData("reboot -n val-1,10.0.0.99", "the spec has no node '10.0.0.99'")]
    [InlineData("reprovision", "exactly one node")]
    [InlineData("reprovision val-1,val-2", "exactly one node")]
    [InlineData("node reset val-1 -n 10.0.0.22", "exactly one node")]
    [InlineData("etcd snapshot x.db -n cp1,val-1", "exactly one node")]
    [InlineData("status -e cp1:port", "'cp1:port' is not an address")]
    [InlineData("init -n 127.0.0.2 -e 127.0.0.3", "do not forward to machines in maintenance mode")]
    [InlineData("doctor --context other", "no talosconfig was found")]
    [InlineData("logs kubelet --context other", "no talosconfig was found")]
    [InlineData("doctor -f cluster.yaml --context other", "cannot be combined with --file")]
    [InlineData("doctor --context other network", "an option of 'doctor'")]
    [InlineData("service val-1 --restart kubelet --context other", "requires a spec")]
    [InlineData("import talconfig.yaml --context other", "without contacting a cluster")]
    [InlineData("reboot val-1 --context other", "--context")]
    [InlineData("status --context other", "--context")]
    public async Task A_choice_that_cannot_be_followed_is_refused(string line, string expected)
    {
        var run = await _folder.Run(line.Split(' '));

        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
        Assert.Equal(3, run.ExitCode);
    }

    [Fact]
    public async Task The_check_of_certificates_finds_talosctls_file_and_keeps_to_the_context()
    {
        Directory.CreateDirectory(_folder.At(".talos"));
        await _folder.Run("talosconfig", ".talos/config");
        var variables = new Dictionary<string, string> { ["HOME"] = _folder.Path };

        var found = await CliRun.StartAsync(_folder.Time, variables, _folder.Path, "", "talosconfig", "--check", "--context", "prod");
        var other = await CliRun.StartAsync(_folder.Time, variables, _folder.Path, "", "talosconfig", "--check", "--context", "other");

        Assert.StartsWith("prod: os:admin", found.Out, StringComparison.Ordinal);
        Assert.Contains("there is no context 'other'", other.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("logs -f kubelet w2", "logs --follow kubelet w2")]
    [InlineData("logs kubelet w2 -f", "logs kubelet w2 --follow")]
    [InlineData("logs kubelet -f -n w2", "logs kubelet --follow -n w2")]
    [InlineData("logs -f gone.yaml -f kubelet", "logs -f gone.yaml --follow kubelet")]
    [InlineData("logs -f prod kubelet", "logs -f prod kubelet")]
    [InlineData("logs -f /dev/fd/63 kubelet", "logs -f /dev/fd/63 kubelet")]
    [InlineData("logs -f - kubelet", "logs -f - kubelet")]
    [InlineData("-f gone logs kubelet", "-f gone logs kubelet")]
    public void Dash_f_follows_a_log_unless_it_names_a_file(string typed, string meant)
    {
        File.WriteAllText(_folder.At("prod"), "");

        Assert.Equal(meant.Split(' '), new LogsCommand().ExpandFollow(typed.Split(' '), _folder.Path));
    }

    public void Dispose() => _folder.Dispose();
}
