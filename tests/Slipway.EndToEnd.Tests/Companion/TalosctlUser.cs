using Slipway.Core.Filter;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using Slipway.Testing.Images;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Companion;

/// <summary>A shell with the real talosctl, helm and kubectl, in a directory without a spec, next to two simulated machines.</summary>
internal sealed class TalosctlUser : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    public Lab Lab { get; private set; } = null!;

    public string ControlPlane => $"{Lab.Host.Nodes[0].Address}";

    public string Worker => $"{Lab.Host.Nodes[1].Address}";

    public string Home => _folder.At("home");

    /// <summary>The fake docker keeps the imager's profile here. It decides what the pushed installer contains.</summary>
    private string Profile => _folder.At("profile.yaml");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static async Task<TalosctlUser> StartAsync()
    {
        var user = new TalosctlUser();
        user.Lab = await Lab.StartAsync(
            options =>
                options with
                {
                    ControlPlanes = 1,
                    Workers = 1,
                    Installers = image => IsPushed(image) ? [FilterExtension.Name] : null,
                    InstallerArguments = image => IsPushed(image) ? user.ReadKernelArguments() : null,
                },
            Cancel
        );
        await user.InstallProgramsAsync();
        return user;
    }

    /// <summary>Creates a cluster as Talos' guide does, so with flannel and kube-proxy unless the options say otherwise.</summary>
    public Task CreateClusterAsync(string options = "") =>
        RunAsync(
            $"""
            mkdir ../own; cd ../own
            talosctl gen config own https://{ControlPlane}:6443 --install-disk /dev/nvme0n1 --kubernetes-version 1.33.5 \
              --install-image ghcr.io/siderolabs/installer:v1.13.9 {options}
            talosctl config endpoint {ControlPlane}
            talosctl config node {ControlPlane}
            talosctl apply-config --insecure -n {ControlPlane} -f controlplane.yaml
            talosctl apply-config --insecure -n {Worker} -f worker.yaml
            until talosctl bootstrap; do sleep 1; done
            talosctl kubeconfig kubeconfig
            until test $(kubectl get nodes -o name | wc -l) = 2; do sleep 1; done
            until kubectl -n kube-system get serviceaccount coredns; do sleep 1; done
            """
        );

    /// <returns>Both outputs of the script, which must succeed.</returns>
    public async Task<string> RunAsync(string script)
    {
        var start = new SlipwayProcess.Start
        {
            Program = "bash",
            Folder = Home,
            Variables = new Dictionary<string, string>
            {
                ["PATH"] = $"{_folder.Path}:{Environment.GetEnvironmentVariable("PATH")}",
                ["HOME"] = _folder.Path,
                ["TALOSCONFIG"] = _folder.At("own/talosconfig"),
                ["KUBECONFIG"] = _folder.At("own/kubeconfig"),
                ["INSTALLER_REPOSITORY"] = "registry.example/installer",
            },
        };
        var run = await SlipwayProcess.RunAsync(start, "-ec", script);
        Assert.True(run.ExitCode == 0, $"{script}\nexited with code {run.ExitCode}:\n{run.Out}{run.Error}");
        return run.Out + run.Error;
    }

    public async ValueTask DisposeAsync()
    {
        await Lab.DisposeAsync();
        _folder.Dispose();
    }

    private static bool IsPushed(string image) => image.StartsWith("registry.example/", StringComparison.Ordinal);

    private List<string> ReadKernelArguments() =>
        [.. YamlText.Load("profile", File.ReadAllText(Profile), [])[0].FindPath("customization.extraKernelArgs").Texts()];

    private async Task InstallProgramsAsync()
    {
        Directory.CreateDirectory(Home);
        File.CreateSymbolicLink(_folder.At("slipway"), SlipwayProcess.Program);
        File.CreateSymbolicLink(_folder.At("talosctl"), Tools.FindTalosctl());
        File.CreateSymbolicLink(_folder.At("kubectl"), Tools.Kubectl);
        File.CreateSymbolicLink(_folder.At("helm"), HelmLocator.Find());
        await File.WriteAllTextAsync(_folder.At("docker"), $"#!/bin/sh\ncat > {Profile}\n", Cancel);
        await File.WriteAllTextAsync(_folder.At("skopeo"), "#!/bin/sh\n", Cancel);
        await File.WriteAllBytesAsync(_folder.At("agent"), SampleParts.Content().Agent.ToArray(), Cancel);
        await File.WriteAllBytesAsync(_folder.At("filter.o"), SampleParts.Content().XdpObject.ToArray(), Cancel);
        await RunAsync("chmod +x ../docker ../skopeo; slipway extension build --agent ../agent --object ../filter.o");
    }
}
