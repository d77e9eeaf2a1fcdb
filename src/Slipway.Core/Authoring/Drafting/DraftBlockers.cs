using Slipway.Core.Guard;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Finds the problems that prevent a draft with the XDP filter, a profile or a validator from being deployed unedited.</summary>
internal static class DraftBlockers
{
    public static IEnumerable<Diagnostic> Find(SpecDraft draft)
    {
        if (draft.OperatorCidrs.Count == 0)
        {
            yield return Diagnostic.ForFile(
                "--operator-cidrs",
                "your address as the machines see it is unknown, because of NAT or a proxy",
                "the networks that you administer from"
            );
        }

        var (subject, flags) = draft.Validator is null
            ? ("the XDP filter's profile", "--filter and --profile")
            : ("a validator", "--image, --cluster and --vote-account");
        if (draft.Nodes.All(node => node.Role != NodeRole.Worker))
        {
            yield return Diagnostic.ForFile(
                "--nodes",
                $"{subject} needs a worker",
                "more machines than --control-planes",
                $"add a machine, or leave out {flags}"
            );
        }

        var validators = draft.Validator is null ? [] : DraftValidator.ChooseNodes(draft.Nodes);
        var profiles = DraftProfiles.Propose(draft.Nodes);
        var marks = new HardwareIdentifiers([.. draft.Nodes.Select(node => node.Observation)], []);
        foreach (var node in draft.Nodes)
        {
            if (FindGap(node) is { } gap)
            {
                yield return Diagnostic.ForFile(
                    node.Address,
                    gap,
                    hint: $"repair or replace the machine, or leave out {flags} and finish the spec by hand"
                );
            }
            else if (validators.Contains(node) && !DraftDataDisks.Assign(node.Observation, marks).ContainsKey(ValidatorVolumes.Ledger))
            {
                yield return DescribeMissingLedgerDisk(node, marks, flags);
            }
        }

        string? FindGap(DraftNode node) =>
            node switch
            {
                { WasSeen: false } => "the machine does not respond in maintenance mode",
                _ when InstallDiskGuess.Choose(node.Observation.Disks) is null => "the machine has no writable disk",
                { Client: not null, MissingCpuFlags: [_, ..] missing } =>
                    $"the CPU lacks {string.Join(" and ", missing)}, which a validator needs; a virtual machine needs the CPU type 'host'",
                _ when !validators.Contains(node) => null,
                _ when !profiles.ContainsKey(node) =>
                    $"the machine has fewer than {ProfileProposal.MinCores} cores, or their layout is unknown",
                _ => null,
            };
    }

    private static Diagnostic DescribeMissingLedgerDisk(DraftNode node, HardwareIdentifiers marks, string flags)
    {
        const string Problem = "the machine has no disk for the ledger";
        const string Expected = "an empty disk of 250 GB or more, with a serial number or WWID";
        if (!node.Observation.IsBlank && node.Observation.Disks.Any(disk => disk.Holds("ledger")))
        {
            return Diagnostic.ForFile(
                node.Address,
                "the node already has a volume named ledger, which another workload may use",
                hint: $"leave out {flags} and finish the spec by hand"
            );
        }

        var used = DraftDataDisks.FindUsed(node.Observation, marks);
        if (used.Count == 0)
        {
            return Diagnostic.ForFile(
                node.Address,
                Problem,
                Expected,
                $"add such a disk, or leave out {flags} and finish the spec by hand"
            );
        }

        var wipe = ArrayRules.DescribeRemoval(node.Address, node.Observation, used);
        return Diagnostic.ForFile(
            node.Address,
            $"{Problem}: {string.Join("; ", used.Select(DescribeUse))}",
            Expected,
            $"to delete all data on these disks, {wipe}; then repeat this command"
        );
    }

    private static string DescribeUse(DiskObservation disk)
    {
        var use = string.IsNullOrEmpty(disk.Content) ? "belongs to a RAID array or LVM volume" : $"holds {disk.Content}";
        return Excerpt.Clean($"{disk.Device} ({disk.Size / 1_000_000_000} GB) {use}", 200);
    }
}
