using Slipway.Core.Failures;
using Slipway.FaultInjection.Simulation;
using Slipway.MachineConfig.Versions;

namespace Slipway.FaultInjection.Recovery;

/// <summary>
/// Performs the parts of advice that are not commands: work at the rack, and edits of the spec. It uses only what a machine's console
/// shows, and finds a node's machine by the serial number in the spec.
/// </summary>
internal sealed class ManualWork(Workstation workstation, Site site, InvariantChecker checker, ScenarioLog story)
{
    private const string Address = "ADDRESS";
    private const string Fingerprint = "=FINGERPRINT";

    /// <summary>The machines that the operator has chosen as replacements, by node name.</summary>
    private readonly Dictionary<string, Machine> _replacements = [];

    public EditableSpec Spec { get; set; } = new([]);

    /// <summary>False if the option's condition does not hold, such as "if the machine is gone for good" for one that runs.</summary>
    /// <param name="advice">The choice that the option is part of.</param>
    public bool IsPossible(NextStep option, NextStep advice)
    {
        if (option.Command?.Arguments.Split(' ') is ["node", "remove", var removed] && FindMachine(removed) is { IsScrapped: true })
        {
            // An operator who has scrapped the machine takes the option for a machine that is gone, if there is one.
            return advice.Options.All(other => other.Command != AdvisedCommand.RemoveDeadNode(removed, switchedOff: false));
        }

        // No daemon runs during a recovery.
        if (option.Command?.Arguments.Split(' ') is ["approve", ..])
        {
            return false;
        }

        if (option.Command is { } command && ListDead(command).Any(name => FindMachine(name) is { Runs: true }))
        {
            return false;
        }

        return option.Manual switch
        {
            ManualStep.PowerOn step => FindMachine(step.Node) is { } machine && CanStart(machine),
            ManualStep.SwitchOff step => site.At(step.Address) is { } machine
                && (machine.IsLockedOut || !Spec.Nodes.Exists(node => site.Owning(node.Install) == machine)),
            ManualStep.EditSpec step => Edit(step) is not null,
            _ => true,
        };
    }

    public async Task PerformAsync(ManualStep? manual)
    {
        if (manual is null or ManualStep.Retry)
        {
            return;
        }

        story.Step($"by hand: {manual}");
        switch (manual)
        {
            case ManualStep.Wait:
                await site.Clock.PassAsync(TimeSpan.FromMinutes(10));
                break;
            case ManualStep.PowerOn step:
                var machine = FindMachine(step.Node)!;
                machine.Boot(fromMenu: machine.Slots.Default.Flaw == Flaw.Hangs);
                await site.Clock.PassAsync(TimeSpan.FromMinutes(1));
                break;
            case ManualStep.SwitchOff step:
                Retire(site.At(step.Address));
                break;
            case ManualStep.BootImage step:
                FindMeantMachine(step.Node).BootMedium(Spec.Talos);
                break;
            case ManualStep.EditSpec { Key: "address" } step:
                Spec = Edit(step)!;
                // A machine that was chosen by its address may now belong to another node.
                _replacements.Clear();
                break;
            case ManualStep.EditSpec step:
                Spec = Edit(step)!;
                break;
            case ManualStep.SwapAddresses step:
                Spec = Move(FindEntry(step.Node)!, FindEntry(step.Other)!.Address);
                Spec = EditCluster(new(Node: null, "endpoint", step.Endpoint));
                break;
            case ManualStep.AddControlPlane:
                var added = site.AddMachine(Spec.Talos);
                Spec = Spec with { Nodes = Spec.Nodes.Add(Entry.For($"cp{100 + added.Number}", added, identifies: true)) };
                break;
            case ManualStep.RestoreSecrets:
                workstation.RestoreSecrets();
                break;
            default:
                story.Fault($"the operator cannot perform {manual}");
                break;
        }
    }

    /// <summary>Does what the command's flags confirm, and fills in its placeholders.</summary>
    public string[] Prepare(AdvisedCommand command)
    {
        var words = command.Arguments.Split(' ');
        foreach (var name in ListDead(command))
        {
            Retire(FindMachine(name));
        }

        if (words is ["node", "replace", var node, ..])
        {
            PrepareReplacement(node, command);
        }

        return Array.ConvertAll(words, word => Fill(word, words));
    }

    /// <summary>The nodes of the spec, each with the machine that the command line means.</summary>
    public IEnumerable<Entry> ListMeantNodes(IReadOnlyList<string> words) =>
        Spec.Nodes.Select(node =>
            words is ["node", "replace", var name, ..] && name == node.Name
                ? node with
                {
                    Install = FindMeantMachine(name).Disks[0].Serial,
                }
                : node
        );

    private static IEnumerable<string> ListDead(AdvisedCommand command) =>
        command.Arguments.Split(' ') is ["node", "remove", .. var rest] && rest.Contains("--dead")
            ? rest.TakeWhile(word => !word.StartsWith('-'))
            : command.DeadNodes;

    private void PrepareReplacement(string name, AdvisedCommand command)
    {
        var old = FindMachine(name);
        var replacement = command.ListValues("--with").SingleOrDefault() switch
        {
            Address when FindMeantMachine(name) is { Power: Power.On } running => running,
            Address => site.AddMachine(Spec.Talos),
            var address => site.At(address ?? FindEntry(name)!.Address),
        };
        if (replacement is null)
        {
            return;
        }

        _replacements[name] = replacement;
        if (
            old != replacement
            && (old is { Power: not Power.On } || command.Arguments.Contains("--switched-off", StringComparison.Ordinal))
        )
        {
            Retire(old);
        }
    }

    private void Retire(Machine? machine)
    {
        if (machine is { IsScrapped: false })
        {
            story.Step($"by hand: {machine} is taken out of the rack");
            checker.Excuse(machine);
            machine.SwitchOff();
            machine.IsScrapped = true;
        }
    }

    private string Fill(string word, string[] words)
    {
        if (word.EndsWith(Fingerprint, StringComparison.Ordinal))
        {
            var name = word[..^Fingerprint.Length];
            return $"{name}={FindMeantMachine(name).Fingerprint}";
        }

        return word switch
        {
            Address => FindMeantMachine(words[2]).Address,
            "SNAPSHOT" => Operator.Snapshot,
            _ => word,
        };
    }

    private bool CanStart(Machine machine) =>
        machine.Slots.CanBoot
        && (machine.Hangs || (machine is { Power: Power.Off, IsScrapped: false } && site.At(machine.Address) is null));

    /// <returns>Null if the operator finds no other value than the spec has.</returns>
    private EditableSpec? Edit(ManualStep.EditSpec step)
    {
        var edited = FindEntry(step.Node) is { } node ? EditNode(node, step) : EditCluster(step);
        return edited.Text == Spec.Text ? null : edited;
    }

    private EditableSpec EditCluster(ManualStep.EditSpec step)
    {
        switch (step)
        {
            case { Key: "talos.version", Value: not null }:
                var version = ReleaseVersion.Parse(step.Value);
                return Spec with { TalosMinor = version.Minor, TalosPatch = version.Patch };
            case { Key: "kubernetes.version", Value: not null }:
                var kubernetes = ReleaseVersion.Parse(step.Value);
                return Spec with { KubernetesMinor = kubernetes.Minor, KubernetesPatch = kubernetes.Patch };
            case { Key: "patches.controlPlane" }:
                return Spec with { HasFeatureGate = false };
            case { Key: "endpoint", Value: not null }:
                return Spec with { Endpoint = new Uri(step.Value).Host };
            case { Key: "previousEndpoints", Value: not null }:
                return Spec with { PreviousEndpoints = step.Value };
            case { Key: "nodes", Value: { } name } when FindMachine(name) is { Runs: true } machine && !IsInSpec(machine):
                return Spec with { Nodes = Spec.Nodes.Add(Entry.For(name, machine, identifies: true)) };
            default:
                return Spec;
        }
    }

    private EditableSpec EditNode(Entry node, ManualStep.EditSpec step)
    {
        var meant = FindMeantMachine(node.Name);
        var machine = meant.IsScrapped ? site.At(node.Address) ?? meant : meant;
        return step.Key switch
        {
            "name" => Replace(node with { Name = step.Value! }),
            "address" when step.Value is not null => Replace(node with { Address = step.Value }),
            "address" when FindMachine(node.Name) is { Power: Power.On } own => Spec.WithAddresses(Move(node, own.Address).Nodes),
            "install" => Replace(node with { Install = step.Value ?? (machine.System ?? machine.Disks[0]).Serial }),
            "disks.ledger" => Replace(node with { Ledger = step.Value ?? FindDataDisk(node, machine).Serial }),
            // The operator takes the next release, which corrects the image.
            "talos.installer" => Spec with { TalosPatch = Spec.TalosPatch + 1 },
            _ => Spec,
        };

        EditableSpec Replace(Entry edited) => Spec with { Nodes = Spec.Nodes.Replace(node, edited) };
    }

    /// <summary>Gives the node an address. A node that has this address in the spec gets the first node's in exchange.</summary>
    private EditableSpec Move(Entry node, string address)
    {
        var nodes = Spec.Nodes.ConvertAll(other => other.Address == address ? other with { Address = node.Address } : other);
        return Spec with { Nodes = nodes.Replace(node, node with { Address = address }) };
    }

    private bool IsInSpec(Machine machine) =>
        Spec.Nodes.Exists(node => node.Address == machine.Address || site.Owning(node.Install) == machine);

    private static Disk FindDataDisk(Entry node, Machine machine) =>
        machine.Disks.Find(disk => disk.Volume is not null)
        ?? machine.Disks.Skip(1).First(disk => disk != machine.System && disk.Serial != node.Install);

    private Entry? FindEntry(string? name) => Spec.Nodes.Find(node => node.Name == name);

    private Machine? FindMachine(string name) =>
        FindEntry(name) is { } node ? site.Owning(node.Install) : site.Machines.FindLast(machine => machine.Saved?.Hostname == name);

    private Machine FindMeantMachine(string name) => _replacements.GetValueOrDefault(name) ?? FindMachine(name)!;
}
