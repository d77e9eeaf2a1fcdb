using System.Text.Json;
using Slipway.Cli;
using Slipway.Cli.Commands.Nodes;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>Command lines and files that people bring along from talosctl.</summary>
public sealed class TalosctlHabitsTests : IDisposable
{
    private readonly CommandFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("config validate -c worker.yaml")]
    [InlineData("config validate --config=worker.yaml --mode metal --talos-version 1.12")]
    [InlineData("config validate -f worker.yaml")]
    [InlineData("config validate worker.yaml")]
    [InlineData("config redact -f worker.yaml")]
    [InlineData("validate -c worker.yaml -m metal")]
    [InlineData("validate -f worker.yaml")]
    [InlineData("validate worker.yaml")]
    [InlineData("validate -c cluster.yaml")]
    public async Task The_hint_works_when_it_is_followed(string line)
    {
        await WriteConfigAsync();
        var refused = await _folder.Run(line.Split(' '));

        Assert.True(refused.Error.Contains("did you mean 'slipway ", StringComparison.Ordinal), refused.Error);
        var followed = await _folder.Run(refused.Error.Split("did you mean 'slipway ")[1].Split('\'')[0].Split(' '));
        Assert.True(followed.ExitCode == ExitCodes.Ok, followed.Error);
    }

    [Theory]
    [InlineData("v1alpha1", ExitCodes.Ok)]
    [InlineData("persistent v1alpha1", ExitCodes.Ok)]
    [InlineData("v1alpha1 v1alpha1", ExitCodes.BadInput)]
    public async Task Of_the_output_of_get_the_one_active_config_is_read(string ids, int exitCode)
    {
        var config = JsonSerializer.Serialize(await WriteConfigAsync());
        var resources = ids.Split(' ')
            .Select(id =>
                $"metadata: {{type: MachineConfigs.config.talos.dev, id: {id}}}\nspec: {(id == "v1alpha1" ? config : "other")}\n"
            );
        Write("got.yaml", string.Join("---\n", resources));

        Assert.Equal(exitCode, (await _folder.Run("config", "diff", "got.yaml", "worker.yaml")).ExitCode);
    }

    [Theory]
    [InlineData("named", "run 'slipway import' to")]
    [InlineData("talosconfig", "run 'slipway import --talosconfig talosconfig")]
    [InlineData("other", "-f, or draft one")]
    public async Task Without_a_spec_a_talosconfig_leads_to_import(string file, string hint)
    {
        File.Move(_folder.At("cluster.yaml"), _folder.At(file));

        var run = await CliRun.StartAsync(new Dictionary<string, string> { ["TALOSCONFIG"] = "named" }, _folder.Path, "", "plan");

        Assert.Contains(hint, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gen secrets", "'slipway secrets generate'")]
    [InlineData("gen config demo https://127.0.0.1:6443", "'slipway config render")]
    [InlineData("-n val-1 health", "'slipway status'")]
    [InlineData("status -n val-1", "'slipway doctor -n val-1'")]
    [InlineData("-n nobody service kubelet", "no node 'nobody'")]
    [InlineData("--nodes=nobody logs kubelet", "no node 'nobody'")]
    public async Task The_order_of_talosctl_is_understood(string line, string answer) =>
        Assert.Contains(answer, (await _folder.Run(line.Split(' '))).Error, StringComparison.Ordinal);

    [Fact]
    public void A_node_that_is_named_like_a_service_stays_a_node()
    {
        var nodes = SpecReader.Read("", CommandFolder.Spec.Replace("val-", "ext-", StringComparison.Ordinal)).Spec!.Nodes;

        Assert.Null(ServiceWords.Read(["ext-1"], nodes).Service);
        Assert.Equal("ext-3", ServiceWords.Read(["ext-3"], nodes).Service);
    }

    private void Write(string name, string text) => File.WriteAllText(_folder.At(name), text);

    private async Task<string> WriteConfigAsync()
    {
        var config = (await _folder.Run("config", "render", "--node", "val-1", "--show-secrets")).Out;
        Write("worker.yaml", config);
        return config;
    }
}
