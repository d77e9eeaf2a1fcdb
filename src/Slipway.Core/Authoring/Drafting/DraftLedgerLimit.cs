using Slipway.Core.Validators;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Fits the ledger limit of a drafted validator to its disks.</summary>
internal static class DraftLedgerLimit
{
    /// <summary>Returns the validator's arguments, with a limit added if they have none and Agave's default does not fit.</summary>
    public static IReadOnlyList<string> AddTo(DraftValidator validator, IReadOnlyList<DraftNode> nodes)
    {
        if (AgaveOption.Parse(validator.Arguments).Any(option => option.Name is AgaveOption.LedgerSize or AgaveOption.BlockstoreSize))
        {
            return validator.Arguments;
        }

        var marks = new HardwareIdentifiers([.. nodes.Select(node => node.Observation)], []);
        var request = new ValidatorRequest { Image = validator.Image, Arguments = validator.Arguments };
        var tightest = DraftValidator
            .ChooseNodes(nodes)
            .Select(node => DraftDataDisks.Assign(node.Observation, marks))
            .Select(disks => disks.ToDictionary(disk => disk.Key, disk => (ulong?)disk.Value.Size))
            .Select(sizes => LedgerBudget.Estimate(request, validator.Cluster, sizes))
            .MinBy(budget => budget?.AvailableBytes);
        return tightest is { Fits: false } ? [.. validator.Arguments, tightest.SuggestedArgument] : validator.Arguments;
    }
}
