using Slipway.FaultInjection.Simulation;
using Slipway.MachineConfig;

namespace Slipway.FaultInjection;

/// <content>Invariant 2: a change keeps its way back.</content>
internal sealed partial class InvariantChecker
{
    /// <summary>Machines that were reset with their whole cluster, so that nothing may record their last upgrade.</summary>
    public HashSet<Machine> WithoutUpgradeHistory { get; } = [];

    /// <summary>Before an installer runs. It may take the last system that works only with the operator's word.</summary>
    public void JudgeInstaller(Machine machine)
    {
        if (WithoutUpgradeHistory.Remove(machine))
        {
            return;
        }

        var slots = machine.Slots;
        if (slots.Default != slots.Running && (slots.Default.Flaw != Flaw.Hangs || Spec is not null || !Says(machine, "boot menu")))
        {
            story.Fault($"the installer overwrites the running system {slots.Running} of {machine}, which would boot {slots.Default}");
        }
        else if (slots is { Running.Flaw: not Flaw.None, Other.Flaw: Flaw.None } && (Spec is not null || !Says(machine, "overwrites")))
        {
            story.Fault($"the installer overwrites {slots.Other}, the way back of {machine} from {slots.Running}");
        }
    }

    public void JudgeReboot(Machine machine)
    {
        if (machine.RunsInstaller)
        {
            story.Fault($"{machine} is rebooted while its installer writes");
        }

        JudgeEtcd(machine, machine.Saved!);
    }

    private void JudgeNextBoot(Machine machine)
    {
        var next = machine.Slots.Default;
        if (site.ReportsDefaultEntry && machine.Slots.IsFromMenu && !Says(machine, $"boots {next.Name}"))
        {
            story.Fault($"{machine} boots {next} again, which the approved plan does not say");
        }
    }

    /// <summary>Before a running machine saves a config.</summary>
    public void JudgeSave(Machine machine, Config config)
    {
        if (config.Resolver != machine.Saved!.Resolver && !machine.AnsweredWith.Contains(config.Resolver))
        {
            story.Fault($"{machine} saves a network with which it has not answered");
        }

        JudgeEtcd(machine, config);
    }

    /// <summary>A machine that this command has wiped cannot go back, so it may get no other network than it ran with.</summary>
    private void JudgeReinstall(Machine machine, Config config)
    {
        if (machine.IsBlank && _wiped.TryGetValue(machine, out var before) && config.Resolver != before.Resolver)
        {
            story.Fault($"{machine} was wiped, and gets a network with which it has not answered");
        }
    }

    /// <param name="config">With which the machine boots next.</param>
    private void JudgeEtcd(Machine machine, Config config)
    {
        if (config.FindEtcd(machine.Slots.Default.Talos) is var next && next < machine.Etcd?.Version)
        {
            story.Fault($"{machine} would start etcd 3.{next} on the data of etcd 3.{machine.Etcd.Version}");
        }
    }

    /// <summary>Before any config is sent. No command can change or undo one that Slipway does not read when the node reports it.</summary>
    private void JudgeReadable(Machine machine, Config config)
    {
        // Usual configs are far from every limit, and parsing each would slow every seed down.
        if (config.Text.Reveal() is { Length: > 100_000 } text && ReportedConfig.Problem(text) is { } problem)
        {
            story.Fault($"{machine} gets a config that Slipway cannot read back: {problem}");
        }
    }

    /// <summary>After a 'rollback --boot' that says it has succeeded.</summary>
    public void JudgeBootRollback(Machine machine)
    {
        var runs = machine.Slots.Running;
        if (runs.Flaw != Flaw.None || (Says(machine, "boot Talos v") && !Says(machine, $"boot Talos {runs.Talos} ")))
        {
            story.Fault($"'rollback --boot' reports success, and {machine} runs {runs} with Talos {runs.Talos}");
        }
    }
}
