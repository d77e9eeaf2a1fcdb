using System.Diagnostics;
using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.Validators;

/// <summary>From a spec with data disks to a validator that runs: up, the printed manifest, kubectl.</summary>
public sealed class ValidatorManifestTests
{
    [Fact]
    public async Task The_printed_manifest_runs_on_the_cluster_that_up_has_made_and_goes_with_its_node()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        string[] manifest = ["validator", "manifest", "-f", "cluster.yaml", "--node", "w1", "--image", "registry.example/agave:v3.1.8"];

        var refused = await lab.SlipwayAsync(manifest);
        await lab.ChangeSpecAsync(text => text + "policies: {gossip: 8000-8030}\n", cancellationToken);
        var up = await lab.UpAsync();
        var printed = await lab.SlipwayAsync([.. manifest, "--", "--entrypoint", "entrypoint.testnet.solana.com:8001"]);

        Assert.Equal(3, refused.ExitCode);
        Assert.Contains("policies.gossip: Agave does not start with the 3 ports 8000-8002", refused.Error, StringComparison.Ordinal);
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.True(printed.ExitCode == 0, printed.Error);
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "validator.yaml"), printed.Out, cancellationToken);
        await KubectlAsync(lab, "apply", "-f", "validator.yaml");
        // The command is in the manifest.
        var create = printed.Out.Split('\n').Single(line => line.StartsWith("#   kubectl create secret", StringComparison.Ordinal));
        await File.WriteAllTextAsync(Path.Combine(lab.Folder, "identity.json"), "[]", cancellationToken);
        await KubectlAsync(lab, create[4..].Split(' ')[1..]);
        await KubectlAsync(lab, "wait", "-n", "validators", "--for=create", "pod/w1-0", "--timeout=60s");
        await KubectlAsync(lab, "wait", "-n", "validators", "--for=condition=Ready", "pod/w1-0", "--timeout=60s");

        var kept = await lab.SlipwayAsync("reprovision", "w1", "-f", "cluster.yaml", "--no-drain", "--dry-run");
        var removed = await lab.SlipwayAsync("node", "remove", "w1", "-f", "cluster.yaml", "--yes");

        Assert.DoesNotContain("cordon", kept.Out, StringComparison.Ordinal);
        Assert.Contains("the validator of w1 is kept", kept.Out + kept.Error, StringComparison.Ordinal);
        Assert.True(removed.ExitCode == 0, removed.Error);
        Assert.Contains("delete its validator: StatefulSet/validators/w1", removed.Out + removed.Error, StringComparison.Ordinal);
        await KubectlAsync(lab, "wait", "-n", "validators", "--for=delete", "statefulset/w1", "secret/w1-keys", "--timeout=0s");
    }

    private static async Task KubectlAsync(Lab lab, params string[] args)
    {
        var info = new ProcessStartInfo(Tools.Kubectl, args)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = lab.Folder,
        };
        info.Environment["KUBECONFIG"] = Path.Combine(lab.Folder, ".slipway", "rehearsal", "kubeconfig");
        using var process = Process.Start(info)!;
        var error = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == 0, $"kubectl {string.Join(' ', args)}: {await error}");
    }
}
