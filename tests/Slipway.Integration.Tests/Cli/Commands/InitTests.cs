using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Hardware;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>What 'init' makes of its flags, and of the way in which machines booted.</summary>
public sealed class InitTests : IDisposable
{
    private readonly VirtualClock _clock = VirtualClock.Leaping();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _clock.Dispose();

    [Theory]
    [InlineData("v1.12.11", "1.16", "1.30", "v1.16.19")]
    [InlineData("v1.13.9", "v1.16", "1.31", "v1.16.19")]
    [InlineData("v1.14.0", "1.18.3", "1.33", "v1.18.3")]
    public async Task A_line_of_Cilium_gets_the_nearest_Kubernetes_that_Talos_takes(
        string talos,
        string asked,
        string kubernetes,
        string cilium
    )
    {
        var spec = await DraftAsync(Machines(1, talos), $"--cilium-version {asked}");

        Assert.Equal((kubernetes, cilium), (spec.Kubernetes.Line, $"{spec.Cilium.Version}"));
    }

    [Theory]
    [InlineData("", ValidatorClient.Agave, FilterMode.Guard)]
    [InlineData("--filter guard", ValidatorClient.Agave, FilterMode.Guard)]
    [InlineData("--filter observe --profile firedancer", ValidatorClient.Firedancer, FilterMode.Observe)]
    [InlineData("--profile rpc", ValidatorClient.Rpc, FilterMode.Guard)]
    [InlineData("--profile rpc --filter off", ValidatorClient.Rpc, FilterMode.Off)]
    public async Task Two_of_three_machines_become_workers_with_the_profile(string flags, ValidatorClient client, FilterMode mode)
    {
        var spec = await DraftAsync(Machines(3) with { Kinds = [new("qemu", "w2")] }, flags);

        Assert.Equal([(client, true), (client, false)], spec.Workers.Select(node => (node.Client, node.Layout?.Cpus is not null)));
        Assert.Equal((mode, true, false), (spec.Xdp.Mode, spec.Policies.Enabled, spec.Policies.Audit));
        Assert.Equal(mode == FilterMode.Off ? [] : spec.Workers, spec.Nodes.Where(node => node.Extensions.Contains("example/slipway-xdp")));
        Assert.Equal(client == ValidatorClient.Firedancer ? 96 : 0, spec.Workers.First().Layout!.HugePages.Gigantic);
        Assert.Equal([null, null, "0-1"], spec.Nodes.Select(node => node.Interface!.RpsCpus?.ToString()));
    }

    [Theory]
    [InlineData("--filter off")]
    [InlineData("--profile none")]
    public async Task Without_the_filter_and_the_tuning_the_policies_are_still_enforced(string flags)
    {
        var draft = await InitAsync(Machines(2), $"--offline {flags}");

        var spec = SpecReader.Read("cluster.yaml", draft.Out).Spec!;
        Assert.Equal((FilterMode.Off, null, false), (spec.Xdp.Mode, spec.Nodes[1].Profile, spec.Policies.Audit));
        Assert.DoesNotContain("warning:", draft.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "cp1", "", "there is no worker")]
    [InlineData(2, "w1", "", "lacks sha_ni")]
    [InlineData(3, "w1", "worker2", "lacks sha_ni")]
    public async Task The_default_leaves_out_what_cannot_work_with_one_warning(int machines, string weak, string tuned, string reason)
    {
        var draft = await InitAsync(Machines(machines) with { Faults = [FaultText.Parse($"misconfig:weak-cpu@{weak}")] }, "--offline");

        Assert.True(draft.ExitCode == 0, draft.Error);
        var spec = SpecReader.Read("cluster.yaml", draft.Out).Spec!;
        Assert.Equal(tuned, string.Join(',', spec.Nodes.Where(node => node.Profile is not null).Select(node => node.Name)));
        Assert.Equal((tuned == "" ? FilterMode.Off : FilterMode.Guard, false), (spec.Xdp.Mode, spec.Policies.Audit));
        Assert.Contains(reason, Assert.Single(draft.Error.Split("warning:").Skip(1)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_link_beneath_a_private_VLAN_gets_the_MTU_too()
    {
        var spec = await DraftAsync(Machines(2, kind: "hosted"), "--mtu 9000 --masquerade iptables");

        Assert.Equal([9000, 9000], spec.NetworkOf(spec.Nodes[1]).Links.Select(link => link.Mtu));
        Assert.Equal(MasqueradeProfile.Iptables, spec.Cilium.Masquerade);
    }

    [Theory]
    [InlineData("--filter observe", "needs a worker")]
    [InlineData("--profile agave", "needs a worker")]
    [InlineData("--filter observe --profile none", "such as agave")]
    [InlineData("--cilium-version 1.15", "expected 1.16 to")]
    [InlineData("--kubernetes-version v1.30.0", "does not support Kubernetes v1.30.0")]
    [InlineData("--name --filter observe", "--name needs a value")]
    [InlineData("--mtu 90000", "from 1280 to 9216")]
    [InlineData("--masquerade bpf", "none, ebpf, iptables")]
    [InlineData("--mtu 9000 --control-planes 0", "leave out --mtu")]
    public async Task A_choice_that_cannot_be_met_prints_no_spec(string flags, string expected)
    {
        var draft = await InitAsync(Machines(1), flags);

        Assert.Contains(expected, draft.Error, StringComparison.Ordinal);
        Assert.Equal((3, ""), (draft.ExitCode, draft.Out));
    }

    [Theory]
    [InlineData("v1.13.9")]
    [InlineData("v1.14.0")]
    public async Task Pods_may_run_on_a_single_node_and_the_setting_is_named_without_that(string talos)
    {
        await using var host = await RehearsalHost.StartAsync(Machines(1, talos), Cancel);
        var draft = (await CliRun.StartAsync("init", "--nodes", $"{host.Nodes[0].Address}")).Out;
        using var open = new CommandFolder(draft);
        using var closed = new CommandFolder(draft.Replace("OnControlPlanes: true", "OnControlPlanes: false", StringComparison.Ordinal));

        var (fine, warned) = (await CliRun.At(_clock, open.Path, "plan"), await CliRun.At(_clock, closed.Path, "plan"));

        Assert.True(fine.ExitCode == 0, fine.Error);
        Assert.DoesNotContain("there is no worker", fine.Out + fine.Error, StringComparison.Ordinal);
        Assert.Contains("set 'allowSchedulingOnControlPlanes: true'", warned.Out + warned.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.10.9")]
    [InlineData("v1.13.9")]
    public async Task The_installer_keeps_platform_and_extensions_of_the_medium_and_the_stick_gets_no_system(string talos)
    {
        var spec = await DraftAsync(Machines(1, talos) with { Kinds = [new("nocloud"), new("usb")] }, "");

        var image = NodeImage.Select(spec, spec.Nodes[0]);
        var booted = new Schematic { Extensions = ["siderolabs/qemu-guest-agent"] };
        Assert.Equal($"factory.talos.dev/nocloud-installer/{booted.Id}:{spec.Talos}", image.Reference);
        Assert.NotEqual(InstallerTag.For(image with { Platform = "metal" }, null), InstallerTag.For(image, null));
        Assert.Equal(NodeHardware.Create(0).Disks[0].Serial, spec.Nodes[0].Install.Serial);
    }

    [Fact]
    public async Task Nothing_is_said_about_a_machine_that_stays_silent()
    {
        await using var host = await RehearsalHost.StartAsync(Machines(1), Cancel);
        using var folder = new CommandFolder();
        var start = _clock.GetUtcNow();

        var draft = await CliRun.At(_clock, folder.Path, "init", "--nodes", $"{host.Nodes[0].Address},127.0.0.214");

        Assert.Matches(@"role: worker\n +# This machine did not respond.*\n( +#.*\n)? +install: \{disk: /dev/CHANGE-ME}\n\n", draft.Out);
        Assert.True(_clock.GetUtcNow() - start >= TimeSpan.FromSeconds(30), draft.Error);
    }

    [Fact]
    public async Task Up_shows_each_warning_of_plan()
    {
        await using var host = await RehearsalHost.StartAsync(Machines(1), Cancel);
        var draft = await CliRun.StartAsync("init", "--nodes", $"{host.Nodes[0].Address}", "--cilium-version", "1.16");
        using var folder = new CommandFolder(draft.Out);

        foreach (var command in (string[])["plan", "up"])
        {
            var run = await CliRun.At(_clock, folder.Path, command);
            Assert.Matches(@"(?s)\nPlan: .*Cilium 1\.16 was not tested with Kubernetes 1\.31", run.Out + run.Error);
            Assert.Contains("Cilium 1.16 was not tested with Kubernetes 1.31", run.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_named_installer_for_another_platform_draws_warnings()
    {
        await using var host = await RehearsalHost.StartAsync(Machines(1, kind: "nocloud"), Cancel);
        var draft = (await CliRun.StartAsync("init", "--nodes", $"{host.Nodes[0].Address}")).Out;
        var installer = $"installer: factory.talos.dev/hcloud-installer/{Schematic.Empty.Id}:v1.13.14";
        using var folder = new CommandFolder(
            draft.Replace("extensions: [siderolabs/qemu-guest-agent]", installer, StringComparison.Ordinal)
        );

        var plan = await CliRun.At(_clock, folder.Path, "plan");
        var build = await folder.Run("extension", "installer", "--node", "cp1", "--print");

        Assert.Contains("names an installer for hcloud", plan.Out + plan.Error, StringComparison.Ordinal);
        Assert.Contains("set 'platform: hcloud'", build.Error, StringComparison.Ordinal);
        Assert.Contains("platform: nocloud", build.Out, StringComparison.Ordinal);
    }

    private RehearsalOptions Machines(int count, string talos = "v1.13.9", string? kind = null) =>
        new()
        {
            ControlPlanes = 1,
            Workers = count - 1,
            Talos = ReleaseVersion.Parse(talos),
            Kubernetes = new ReleaseVersion(1, 33, 5),
            Time = _clock,
            Kinds = kind is null ? [] : [new(kind)],
        };

    private static async Task<ClusterSpec> DraftAsync(RehearsalOptions machines, string flags)
    {
        var draft = await InitAsync(machines, flags);
        Assert.True(draft.ExitCode == 0, draft.Error);
        using var folder = new CommandFolder(draft.Out);
        var validation = await folder.Run("validate");
        Assert.True(validation.ExitCode == 0, validation.Error);
        return SpecReader.ReadForInstallers("cluster.yaml", draft.Out).Spec!;
    }

    private static async Task<CliRun> InitAsync(RehearsalOptions machines, string flags)
    {
        await using var host = await RehearsalHost.StartAsync(machines, Cancel);
        var nodes = string.Join(',', host.Nodes.Select(node => node.Address));
        return await CliRun.StartAsync(["init", "--nodes", nodes, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
    }
}
