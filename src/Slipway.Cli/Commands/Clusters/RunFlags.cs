using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Core.Draining;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Options of <c>up</c> for draining nodes before a reboot; named as in kubectl drain and talosctl upgrade.</summary>
internal sealed class DrainFlags
{
    private readonly Option<bool> _skip = new("--no-drain")
    {
        Description = "do not cordon nodes or evict their pods before they reboot or shut down",
    };

    private readonly Option<TimeSpan?> _timeout = DurationOption.Named(
        "--drain-timeout",
        "how long to wait for the pods of a node to be evicted (default 5m); an evicted pod always gets its grace period",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(2)
    );

    private readonly Option<bool> _emptyDir = new("--delete-emptydir-data")
    {
        Description =
            "evict pods with emptyDir volumes, whose data is lost (default: true); with --delete-emptydir-data=false, refuse to drain "
            + "a node that has such pods",
        DefaultValueFactory = _ => true,
    };

    private readonly Option<bool> _force = new("--force-drain")
    {
        Description = "also evict pods that have no controller; they will not be recreated",
    };

    private readonly RestartWindowFlags _restartWindow = new();

    public IEnumerable<Option> All => [_timeout, _emptyDir, _force, _skip, .. _restartWindow.All];

    public DrainOptions Read(CommandContext context) =>
        new()
        {
            Skip = context.Get(_skip),
            Timeout = context.Get(_timeout) ?? new DrainOptions().Timeout,
            DeleteEmptyDirData = context.Get(_emptyDir),
            Force = context.Get(_force),
            RestartWindow = _restartWindow.Read(context),
        };
}

/// <summary>Options of every command that stops validators.</summary>
internal sealed class RestartWindowFlags
{
    private readonly Option<TimeSpan?> _minIdleTime = DurationOption.Named(
        "--min-idle-time",
        "stop a validator only when its next leader slot is at least this far away (default 10m)",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(2)
    );

    private readonly Option<bool> _skipRestartWindow = new("--skip-restart-window")
    {
        Description = "stop validators without waiting for a gap in their leader schedule; they may miss blocks and votes",
    };

    private readonly Option<bool> _skipCatchUp = new("--skip-catch-up")
    {
        Description = "do not wait for validators that are down or behind to catch up; several validators may then be down at once",
    };

    public IEnumerable<Option> All => [_minIdleTime, _skipRestartWindow, _skipCatchUp];

    public RestartWindowOptions Read(CommandContext context) =>
        new()
        {
            Skip = context.Get(_skipRestartWindow),
            SkipCatchUp = context.Get(_skipCatchUp),
            MinIdleTime = context.Get(_minIdleTime) ?? new RestartWindowOptions().MinIdleTime,
        };
}

/// <summary>Options of <c>up</c> that control when nodes go down, and how many at a time.</summary>
internal sealed class RolloutFlags
{
    private readonly Option<int?> _atOnce = new("--at-once")
    {
        Description =
            "maximum number of workers that are down at the same time (default 1 for validator nodes, 4 for other workers); never more "
            + "than half of all workers, unless the cluster has only one",
        HelpName = "N",
    };

    private readonly WindowFlag _windows = new();

    public RolloutFlags() =>
        _atOnce.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int?>() is < 1)
            {
                result.AddError("--at-once: expected a number of at least 1");
            }
        });

    public IEnumerable<Option> All => [_atOnce, _windows.Option];

    public RunOptions Into(RunOptions options, CommandContext context) =>
        _windows.Into(options, context) with
        {
            AtOnce = context.Get(_atOnce),
        };
}

/// <summary>The option that overrides the spec's maintenance windows, for every command that takes nodes down.</summary>
internal sealed class WindowFlag
{
    public Option<bool> Option { get; } = new("--ignore-windows") { Description = "proceed even outside the maintenance windows" };

    public RunOptions Into(RunOptions options, CommandContext context) => options with { KeepsWindows = !context.Get(Option) };
}

/// <summary>Option of the commands that reboot nodes; named as in talosctl upgrade.</summary>
internal sealed class RebootModeFlag
{
    public Option<RebootMode?> Option { get; } =
        Choice.Optional<RebootMode>(
            "--reboot-mode",
            "how nodes reboot: default uses kexec, and powercycle restarts them through their firmware (default: talos.rebootMode)"
        );

    public SpecInput Into(SpecInput input, CommandContext context) =>
        context.Get(Option) is { } mode ? input with { Place = spec => Apply(input.Place(spec), mode) } : input;

    private static ClusterSpec Apply(ClusterSpec spec, RebootMode mode) =>
        spec with
        {
            Nodes = [.. spec.Nodes.Select(node => node with { RebootMode = mode })],
        };
}

/// <summary>The option for commands that can change a running node's network configuration.</summary>
internal static class UntestedNetworkOption
{
    public static Option<bool> Create() =>
        new("--allow-untested-network-change")
        {
            Description =
                "apply network changes that cannot be tested first; if a change is wrong, the node is reachable only through its console",
        };
}
