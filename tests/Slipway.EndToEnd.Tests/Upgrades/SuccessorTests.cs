using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>This story makes an operator's mistakes with a rehearsed pair. None may stop the holder or start a second one.</summary>
public sealed class SuccessorTests
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    private const string Image = "registry.example/agave:v4.5.0";

    private const string Pair = "nodes: [w1, w2]";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Mistakes_are_refused_before_any_change_and_no_pod_starts_as_a_second_holder()
    {
        await using var lab = new UpgradeLab(await Lab.StartAsync(1, 2, Cancel));
        var nodes = await File.ReadAllTextAsync(Path.Combine(lab.Lab.Folder, "cluster.yaml"), Cancel) + "\npolicies: {gossip: 8000-8030}\n";
        await lab.Lab.ChangeSpecAsync(_ => nodes, Cancel);
        var old = await RunAsync(0, $"validator manifest --node w2 --image {Image} --memory 1Gi -- --vote-account={Account}");
        await WantAsync(Pair);
        await RunAsync(0, "up --yes");
        await CreateKeysAsync("main-keys", "identity.json");
        await CreateKeysAsync("w2-keys", "identity.json");
        await CreateKeysAsync("misnamed", "id.json");
        await RunAsync(0, "up --yes");
        var before = await ListAsync();

        await RefuseAsync($"{Pair}, memory: 9Ti", "up", "its pod needs 9216Gi of memory");
        await RefuseAsync($"{Pair}, secret: misnamed", "up", "has no key identity.json");
        await RefuseAsync($"{Pair}, variablesFrom: [misnamed, w2-keys], arguments: ['--rpc-threads=${{lost}}']", "up", "has no key lost");
        await RefuseAsync($"{Pair}, secret: w2-keys", "up", "and the staked identity is");
        var status = JsonNode.Parse((await lab.Lab.SlipwayAsync("validator", "status", "w2", "-o", "json")).Out);
        var spare = status!["validators"]![0]!["identity"];
        await RefuseAsync($"{Pair}, arguments: [--votor-peer-overrides={spare}]", "up", "its own identity as a spare");
        await RefuseAsync("nodes: [w2]", "node remove w1", "is the holder of main");
        await RefuseAsync("nodes: [w2]", "reboot w1", "is the holder of main");
        await lab.KubectlAsync("label", "--overwrite", "namespace", "validators", "pod-security.kubernetes.io/enforce=baseline");
        await RefuseAsync(Pair, "validator restart w1", "violates PodSecurity");
        Assert.Equal(before, await ListAsync());

        await lab.KubectlAsync("apply", "-f", lab.Manifest(old));
        await RefuseAsync(Pair, "validator restart w2", "second holder");
        Assert.Contains("run 'slipway up'", (await lab.Lab.SlipwayAsync("validator", "status")).Out, StringComparison.Ordinal);
        await RunAsync(0, "up --yes");
        await RunAsync(0, "validator restart w2 --yes");
        Assert.Equal("holder spare", await ListRolesAsync());

        // The disk of w1 still records it as the holder, and only the ConfigMap revokes that.
        await lab.KubectlAsync("patch", "-n", "validators", "statefulset/w1", "-p", """{"spec": {"replicas": 0}}""");
        await lab.KubectlAsync("wait", "-n", "validators", "--for=delete", "pod/w1-0", "--timeout=5m");
        await RunAsync(0, "validator switch --to w2 --yes");
        await lab.KubectlAsync("delete", "-n", "validators", "statefulset/w1", "statefulset/w2", "configmap/main-holder");
        await lab.KubectlAsync("wait", "-n", "validators", "--for=delete", "pod/w2-0", "--timeout=5m");
        await RunAsync(0, "up --yes");
        Assert.Equal("spare holder", await ListRolesAsync());

        async Task<string> ListRolesAsync()
        {
            var status = await lab.Lab.SlipwayAsync("validator", "status", "-o", "json");
            return string.Join(' ', JsonNode.Parse(status.Out)!["validators"]!.AsArray().Select(report => report!["role"]));
        }

        Task WantAsync(string keys) =>
            lab.Lab.ChangeSpecAsync(
                _ => $"{nodes}validators: [{{name: main, image: '{Image}', voteAccount: {Account}, {keys}}}]\n",
                Cancel
            );

        Task CreateKeysAsync(string name, string file)
        {
            var keypair = string.Join(',', RandomNumberGenerator.GetBytes(64));
            return lab.KubectlAsync("create", "secret", "generic", name, "-n", "validators", $"--from-literal={file}=[{keypair}]");
        }

        Task<string> ListAsync() =>
            lab.KubectlAsync(
                "get",
                "-n",
                "validators",
                "pods,statefulsets",
                "-o",
                "jsonpath={.items[*].metadata.uid}{.items[*].spec.template}"
            );

        async Task RefuseAsync(string keys, string command, string reason)
        {
            await WantAsync(keys);
            Assert.Contains(reason, await RunAsync(7, $"{command} --yes"), StringComparison.Ordinal);
        }

        async Task<string> RunAsync(int exitCode, string command)
        {
            var run = await lab.Lab.SlipwayAsync(command.Split(' '));
            Assert.True(run.ExitCode == exitCode, $"{command}: {run.ExitCode}\n{run.Out}{run.Error}");
            return exitCode == 0 ? run.Out : run.Error;
        }
    }
}
