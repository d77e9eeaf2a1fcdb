using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;

namespace Slipway.EndToEnd.Tests.Init;

/// <summary>A draft from blank machines validates and plans without a warning, as it is and with its proposals switched on.</summary>
public sealed class InitTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(3, 2, "v1.13.9", "")]
    [InlineData(1, 0, "v1.14.0", "--name lab --filter off")]
    [InlineData(1, 1, "v1.10.9", "--operator-cidrs 127.0.0.1,192.0.2.0/24")]
    // Before Talos 1.13 a blank machine tells fewer facts.
    [InlineData(1, 1, "v1.12.11", "--talos-version v1.12.12 --kubernetes-version v1.31.5 --endpoint https://localhost:6443")]
    public async Task A_draft_draws_no_warning(int controlPlanes, int workers, string talos, string options)
    {
        var names = Enumerable.Range(1, controlPlanes).Select(i => $"cp{i}").Concat(Enumerable.Range(1, workers).Select(i => $"w{i}"));
        await using var lab = await Lab.StartAsync(
            controlPlanes,
            workers,
            names.ToDictionary(name => name, _ => ReleaseVersion.Parse(talos)),
            [],
            Cancel
        );
        lab.ForgetSecrets();

        var draft = await InitAsync(lab, ..^0, options);

        await lab.ChangeSpecAsync(_ => draft, Cancel);
        await PlanAsync(lab);
        await lab.ChangeSpecAsync(SwitchOn, Cancel);
        var plan = await PlanAsync(lab);

        Assert.Equal(2 * workers, Regex.Count(plan, "formatted as xfs"));
        Assert.Equal(workers, Regex.Count(SwitchOn(draft), "\n    profile: validator-64\n"));
    }

    [Fact]
    public async Task An_entry_for_a_further_worker_draws_no_warning_in_the_spec_that_it_is_added_to()
    {
        await using var lab = await Lab.StartAsync(1, 2, Cancel);
        var draft = await InitAsync(lab, ..^1, "--filter off");
        await lab.ChangeSpecAsync(_ => draft, Cancel);

        var entry = Regex.Match(await InitAsync(lab, ^1.., "--control-planes 0"), @"(?s)\nnodes:\n(.*?\n)\n").Groups[1].Value;
        await lab.ChangeSpecAsync(spec => SwitchOn(spec.Replace("\nnodes:\n", $"\nnodes:\n{entry}", StringComparison.Ordinal)), Cancel);

        Assert.Matches("\n  worker2 +wiped .*overwritten with Talos", await PlanAsync(lab));
        Assert.Contains(
            "  # 64 CPUs of 32 cores; NUMA node 0 has CPUs 0-63; NIC enp1s0f0np0, mlx5_core, up to 63 queues\n",
            draft,
            StringComparison.Ordinal
        );
    }

    private static string SwitchOn(string draft) => Regex.Replace(draft, "^( *)#(disks:|profile:|  )", "$1$2", RegexOptions.Multiline);

    private static async Task<string> InitAsync(Lab lab, Range machines, string options)
    {
        var addresses = string.Join(',', lab.Host.Nodes.Take(machines).Select(machine => machine.Address));
        return await CleanAsync(lab, ["init", "--nodes", addresses, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
    }

    private static async Task<string> PlanAsync(Lab lab)
    {
        await CleanAsync(lab, "validate");
        return await CleanAsync(lab, "plan");
    }

    private static async Task<string> CleanAsync(Lab lab, params string[] args)
    {
        var run = await lab.SlipwayAsync(args);
        Assert.True(run.ExitCode == 0 && !$"{run.Error}{run.Out}".Contains("warning:", StringComparison.Ordinal), run.Error + run.Out);
        return run.Out;
    }
}
