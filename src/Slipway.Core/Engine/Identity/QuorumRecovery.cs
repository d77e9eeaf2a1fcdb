using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Secrets;

namespace Slipway.Core.Observing;

/// <summary>Suggests how to recover an etcd that has no quorum.</summary>
internal sealed class QuorumRecovery(ClusterSpec spec, ObservedState observed)
{
    private List<NodeSpec> Configured => [.. spec.ControlPlanes.Where(node => FindMachine(node)?.Mode == NodeMode.Configured)];

    private List<NodeSpec> Survivors =>
        Configured.FindAll(node => FindEtcd(node)?.HasData != false && observed.Local.Restore?.IsOldMember(FindEtcd(node)) != true);

    private List<NodeSpec> Silent => [.. spec.ControlPlanes.Where(node => FindMachine(node)?.IsSilent == true)];

    /// <summary>
    /// The nodes to pass to a restore with --dead. Includes workers, because a restore waits for every node that is not declared dead.
    /// </summary>
    public IReadOnlyList<string> Unreachable =>
        [
            .. spec
                .Nodes.Where(node => FindMachine(node) is { Mode: NodeMode.Unreachable, IsBlank: false } || IsDisplaced(node))
                .Select(node => node.Name),
            .. observed.Cluster.GoneControlPlanes,
        ];

    /// <summary>True if an interrupted restore has yet to start etcd.</summary>
    public bool IsRestorePending => observed.Local.Restore?.AwaitsStart(Survivors.Select(node => node.Name)) == true;

    /// <summary>Returns the options: starting the control planes that are off, or a restore.</summary>
    public NextStep Suggest() => FindPrerequisite() ?? OfferAddressEdit(OfferPowerOn(ExplainGone(ChooseRestore())));

    /// <summary>Puts the option of starting the control planes that are off before another step.</summary>
    public NextStep OfferPowerOn(NextStep otherwise) => OfferPowerOn(Silent.FindAll(MayBeStarted), otherwise);

    /// <summary>Returns the options for finishing a restore that has already started etcd.</summary>
    public NextStep SuggestResume()
    {
        var missing = Unreachable.Except(observed.Local.Restore?.Dead ?? []).ToList();
        var resume = new NextStep("finish the restore with", AdvisedCommand.ResumeRestore(missing));
        return OfferPowerOn([.. spec.Nodes.Where(node => missing.Contains(node.Name) && FindMachine(node)!.IsSilent)], resume);
    }

    /// <summary>Returns the restore command, or a prerequisite step if there is one.</summary>
    /// <param name="introduction">Text to put before the restore instruction, with a trailing space.</param>
    public NextStep SuggestRestore(string introduction = "")
    {
        if (FindPrerequisite() is { } prerequisite)
        {
            return prerequisite;
        }

        var restore = ChooseRestore();
        return OfferAddressEdit(restore with { Text = introduction + restore.Text });
    }

    /// <param name="blank">A blank control plane that the restore installs.</param>
    public NextStep RestoreSnapshot(string text, string? blank = null) =>
        new(text, AdvisedCommand.RestoreEtcd("SNAPSHOT", Unreachable, blank));

    private static NextStep OfferPowerOn(List<NodeSpec> nodes, NextStep otherwise)
    {
        if (nodes.Count == 0)
        {
            return otherwise;
        }

        var names = string.Join(", ", nodes.Select(node => node.Name));
        var powerOn = NextStep.Do(new ManualStep.PowerOn(nodes[0].Name), $"check the console, the power and the network of {names}");
        return powerOn.Or(otherwise, $"; if {names} {(nodes.Count == 1 ? "is" : "are")} gone for good, ");
    }

    /// <summary>
    /// Chooses the restore command that suits the remaining machines, or advises waiting while etcd may recover by itself.
    /// </summary>
    private NextStep ChooseRestore()
    {
        if (MayHaveSlowQuorum())
        {
            return NextStep.Do(new ManualStep.Wait(), "check again in a minute: a control plane is slow, so etcd may have a quorum");
        }

        if (Survivors.Find(node => FindEtcd(node)?.IsStarting == true) is { } starting)
        {
            var text = $"check again in a minute: etcd is starting, and 'slipway dmesg {starting.Name}' shows what it waits for";
            return NextStep.Do(new ManualStep.Wait(), text);
        }

        if (Configured.Count > 0 && IsRestorePending)
        {
            return new("finish the interrupted restore with", AdvisedCommand.ResumeRestore(Unreachable));
        }

        if (Survivors.Count > 0)
        {
            return RestoreFromSurvivors();
        }

        if (Configured.Count > 0)
        {
            return RestoreSnapshot("restore etcd from a snapshot with");
        }

        var blank = spec.ControlPlanes.Where(node => FindMachine(node)?.IsBlank == true).ToList();
        if (blank.Find(HasOwnMachine) is { } own)
        {
            return RestoreSnapshot(NodeFixes.WithFingerprint, own.Name);
        }

        var replaced = blank.FirstOrDefault() ?? spec.ControlPlanes.First();
        var address = blank.Count > 0 ? null : "ADDRESS";
        return new(
            $"choose a blank machine to restore a snapshot on: {NodeFixes.WithFingerprint}",
            AdvisedCommand.ReplaceNode(replaced.Name, address, switchedOff: false, needsFingerprint: true)
        );
    }

    private NextStep ExplainGone(NextStep restore) =>
        observed.Cluster.GoneControlPlanes is { Count: > 0 } gone && restore.Manual is null
            ? restore.After(
                $"Talos also lists {string.Join(", ", gone)}: use the current spec, unless they were removed or are gone for good"
            )
            : restore;

    private NextStep OfferAddressEdit(NextStep otherwise)
    {
        if (spec.Nodes.FirstOrDefault(IsDisplaced) is not { } node)
        {
            return otherwise;
        }

        var edit = new ManualStep.EditSpec(node.Name, "address", Value: null);
        return NextStep.Do(edit, $"if {node.Name} runs at another address, correct the spec").Or(otherwise, "; otherwise ");
    }

    /// <summary>True if a worker of another name has taken the node's address.</summary>
    private bool IsDisplaced(NodeSpec node) =>
        FindMachine(node) is { } machine
        && DataLossRules.IsOtherWorker(node, machine)
        && NodeCondition.FindForeignMark(spec, node, machine, observed.Cluster) is not null;

    private NextStep? FindPrerequisite() => SuggestSecrets() ?? SuggestAddresses();

    /// <summary>Returns a step if the secrets are missing or wrong, which makes running nodes look unreachable; otherwise null.</summary>
    private NextStep? SuggestSecrets()
    {
        var machines = spec.Nodes.Select(FindMachine).ToList();
        if (machines.Exists(machine => machine?.Mode == NodeMode.Configured))
        {
            return null;
        }

        if (!observed.Local.HasSecrets)
        {
            return MissingSecrets.Step;
        }

        return machines.Exists(ForeignSecrets.IsForeign)
            ? NextStep.Do(new ManualStep.RestoreSecrets(), $"use the cluster's secrets file: no node accepts {spec.SecretsFile}")
            : null;
    }

    /// <summary>Returns a step if a node runs at another node's address, which would stop a restore; otherwise null.</summary>
    private NextStep? SuggestAddresses()
    {
        foreach (var node in spec.Nodes.Where(node => FindMachine(node)?.Hostname != node.Name))
        {
            if (NodeCondition.FindSwapped(spec, node, observed) is { } other)
            {
                return new NodeFixes(spec, node, observed).SwapAddresses(other);
            }
        }

        return null;
    }

    /// <summary>
    /// True if the blank machine is the node's original machine. Without Kubernetes and without an identity in the spec, only the install
    /// disk reveals a replacement.
    /// </summary>
    private bool HasOwnMachine(NodeSpec node)
    {
        var machine = FindMachine(node)!;
        var lacksDisk = node.Identity.IsEmpty && machine.Disks.Count > 0 && InstallDisk.Find(node.Install, machine.Disks) is null;
        return !lacksDisk && NodeCondition.FindForeignMark(spec, node, machine, observed.Cluster) is null;
    }

    private NextStep RestoreFromSurvivors()
    {
        var command = AdvisedCommand.RestoreEtcd(file: null, Unreachable, blank: null);
        var warnings = Survivors.ConvertAll(node => observed.Local.Restore?.FindDataWarning(FindEtcd(node)));
        if (warnings.Contains(null))
        {
            return new("to restore etcd from the remaining data, run", command);
        }

        var fromSurvivors = new NextStep("or, to use the remaining data, run", command);
        return RestoreSnapshot("restore etcd from a snapshot with").Or(fromSurvivors, ", ").Append($" ({warnings[0]})");
    }

    /// <summary>
    /// True if etcd may have a quorum and merely be slow: a member timed out, and either there is a leader or a majority may still be
    /// running. A timeout alone is not enough, because an etcd that starts without a quorum times out too.
    /// </summary>
    private bool MayHaveSlowQuorum()
    {
        // A dead machine can time out too, so only a node that responds shows that etcd is slow.
        var answers = Configured.Select(FindEtcd).OfType<EtcdNode>().ToList();
        var possibleVoters = answers.Count(answer => answer.IsLate || answer.MayFormQuorum);
        var hasLeader = answers.Exists(answer => answer.IsUp);
        return answers.Exists(answer => answer.IsLate) && (hasLeader || 2 * possibleVoters > spec.ControlPlanes.Count());
    }

    /// <summary>
    /// True if it is safe to power on the control plane. A node that the last restore excluded may still hold the previous etcd cluster.
    /// Such a node counts as safe only if the restore has finished and etcd responds on every restored control plane. If etcd still has no
    /// leader then, the excluded node must have rejoined since the restore.
    /// </summary>
    private bool MayBeStarted(NodeSpec node)
    {
        var leftOut = observed.Local.Restore?.Dead ?? [];
        if (!leftOut.Contains(node.Name))
        {
            return true;
        }

        var others = spec.ControlPlanes.Where(other => !leftOut.Contains(other.Name)).ToList();
        return observed.Local.Restore?.Stage == RestoreStage.Finished && others.TrueForAll(other => FindEtcd(other)?.Status is not null);
    }

    private NodeObservation? FindMachine(NodeSpec node) => observed.Nodes.GetValueOrDefault(node.Name)?.Machine;

    private EtcdNode? FindEtcd(NodeSpec node) => observed.Cluster.EtcdNodes?.FirstOrDefault(answer => answer.Node == node.Name);
}
