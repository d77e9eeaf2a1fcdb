using System.Text.Json;
using Slipway.Cli;
using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed class NetworkCommandsTests : IDisposable
{
    private readonly CommandFolder _folder = new(CommandFolder.Spec + "\ncilium: {values: {extraConfig: {password: hunter2}}}\n");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Values_are_printed_as_helm_takes_them_with_the_users_secrets_masked()
    {
        var masked = await _folder.Run("cilium", "values");
        var revealed = await _folder.Run("cilium", "values", "--show-secrets");

        Assert.True(masked.ExitCode == ExitCodes.Ok, masked.Error);
        Assert.Contains("# ", masked.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", masked.Out, StringComparison.Ordinal);
        var spec = SpecReader.Read("c", _folder.Read("cluster.yaml")).Spec!;
        var values = YamlValues.Read("v", revealed.Out, 0, new List<Diagnostic>()).Values;
        Assert.Equal(CiliumValues.For(spec).ToJsonString(), values.ToJsonString());
    }

    [Fact]
    public async Task Values_have_a_stable_shape_for_scripts()
    {
        using var document = JsonDocument.Parse((await _folder.Run("cilium", "values", "-o", "json")).Out);

        var value = document
            .RootElement.GetProperty("values")
            .EnumerateArray()
            .First(value => value.GetProperty("path").GetString() == "MTU");
        Assert.Equal("CiliumValues", document.RootElement.GetProperty("kind").GetString());
        Assert.Equal(9000, value.GetProperty("value").GetInt32());
        Assert.NotEqual("", value.GetProperty("reason").GetString());
        Assert.False(value.GetProperty("fromSpec").GetBoolean());
    }

    [Fact]
    [Trait("Needs", "helm")]
    public async Task Real_helm_renders_a_chart_from_a_folder_without_a_cluster()
    {
        var chart = StandInChart.Copy(_folder.At("chart"), "v1.16.19");

        var run = await CliRun.StartAsync(
            _folder.Time,
            new Dictionary<string, string>(),
            _folder.Path,
            "",
            "cilium",
            "render",
            "--chart",
            chart
        );

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Contains("cluster-name: \"prod\"", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Policies_are_printed_with_their_reasons()
    {
        var run = await _folder.Run("policy", "render");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Contains(
            "# Allowed ingress to validator nodes. Egress is open.\napiVersion: cilium.io/v2\n",
            run.Out,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_policy_of_ones_own_that_cuts_control_traffic_ends_with_7()
    {
        File.WriteAllText(
            _folder.At("mine.yaml"),
            """
            apiVersion: cilium.io/v2
            kind: CiliumClusterwideNetworkPolicy
            metadata: {name: mine}
            spec:
              nodeSelector: {}
              enableDefaultDeny: {ingress: false}
              ingressDeny: [{fromEntities: [all], toPorts: [{ports: [{port: "10250"}]}]}]
            """
        );

        var run = await _folder.Run("policy", "simulate", "--add", "mine.yaml", "--to", "val-1", "--port", "10250", "-o", "json");

        Assert.Equal(ExitCodes.Unsafe, run.ExitCode);
        using var document = JsonDocument.Parse(run.Out);
        Assert.Contains("kubelet (10250/tcp)", document.RootElement.GetProperty("cut")[0].GetString(), StringComparison.Ordinal);
        Assert.All(document.RootElement.GetProperty("connections").EnumerateArray(), connection =>
            Assert.Equal("dropped", connection.GetProperty("verdict").GetProperty("outcome").GetString())
        );
        Assert.Equal(ExitCodes.Ok, (await _folder.Run("policy", "simulate")).ExitCode);
    }

    [Theory]
    [InlineData("--to val-9", "nothing is named 'val-9'")]
    [InlineData("--port 70000", "'70000' is not a port")]
    [InlineData("--add cluster.yaml", "is not a Cilium policy")]
    [InlineData("--from 10.244.1.7", "the address of a pod")]
    public async Task What_cannot_be_simulated_ends_with_3(string given, string message)
    {
        var run = await _folder.Run(["policy", "simulate", .. given.Split(' ')]);

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }
}
