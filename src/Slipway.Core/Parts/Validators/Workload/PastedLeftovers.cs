using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Validators;

/// <summary>
/// Finds the options of a pasted script that fit only its old machine, and that Slipway sets itself. An option that works in the pod stays.
/// So does one that contradicts the spec, so that it is refused.
/// </summary>
/// <param name="patchedMounts">The folders that the validator's patch mounts.</param>
internal sealed class PastedLeftovers(ClusterSpec spec, ValidatorSpec validator, IReadOnlyList<string> patchedMounts)
{
    public List<AgaveOption> Find(IReadOnlyList<AgaveOption> options) =>
        [.. options.Where(option => option.Values.Count == 1 && IsLeftover(option, options))];

    private bool IsLeftover(AgaveOption option, IReadOnlyList<AgaveOption> all)
    {
        var votes = validator.VoteAccount is not null;
        return option.Name switch
        {
            "--identity" => IsOutsidePod(option.Value) || (votes && option.Value == HolderScripts.StakedKey),
            "--vote-account" => votes && option.NamesFile && IsOutsidePod(option.Value),
            // Slipway gives only the identity as a voter, so any other key would be lost.
            "--authorized-voter" => votes
                && IsOutsidePod(option.Value)
                && all.Count(other => other.Name == option.Name) == 1
                && all.Any(other => other.Name == "--identity" && other.Value == option.Value),
            "--dynamic-port-range" => IsTooSmallPartOfGossip(option.Value),
            _ => option.NamesDataPath && option.Value.Split(',').All(IsOutsidePod),
        };
    }

    /// <summary>A path that begins with a variable of a Secret is known only to kubelet.</summary>
    private bool IsOutsidePod(string path) =>
        !path.StartsWith("$(", StringComparison.Ordinal)
        && !patchedMounts.Concat(ValidatorVolumes.Folders).Append(AgaveArguments.KeysFolder).Any(folder => PodJson.IsBelow(path, folder));

    /// <summary>Tells a range such as the usual 8000-8020, which was enough for older releases.</summary>
    private bool IsTooSmallPartOfGossip(string range) =>
        MiscFormats.TryPorts(range, out var ports)
        && !ports.Without(spec.Policies.Gossip).Any()
        && ports.Count < new ValidatorRequest { Image = validator.Image }.LeastPorts;
}
