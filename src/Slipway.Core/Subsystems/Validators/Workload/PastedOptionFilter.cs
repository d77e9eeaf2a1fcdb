using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Validators;

/// <summary>
/// Finds options in a pasted start script that are specific to the old machine and that Slipway sets itself. Options that work in the pod
/// are kept. Options that contradict the spec are also kept, so that validation rejects them.
/// </summary>
/// <param name="patchedMounts">The folders that the validator's patch mounts.</param>
internal sealed class PastedOptionFilter(ClusterSpec spec, ValidatorSpec validator, IReadOnlyList<string> patchedMounts)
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
            // Slipway adds only the identity as an authorized voter, so an option with any other key must be kept.
            "--authorized-voter" => votes
                && IsOutsidePod(option.Value)
                && all.Count(other => other.Name == option.Name) == 1
                && all.Any(other => other.Name == "--identity" && other.Value == option.Value),
            "--dynamic-port-range" => IsTooSmallPartOfGossip(option.Value),
            _ => option.NamesDataPath && option.Value.Split(',').All(IsOutsidePod),
        };
    }

    /// <summary>
    /// True if the path is in none of the pod's mounts. False if it begins with a variable that only the kubelet can expand.
    /// </summary>
    private bool IsOutsidePod(string path) =>
        !path.StartsWith("$(", StringComparison.Ordinal)
        && !patchedMounts.Concat(ValidatorVolumes.Folders).Append(AgaveArguments.KeysFolder).Any(folder => PodJson.IsBelow(path, folder));

    /// <summary>
    /// True for a range within policies.gossip that is too small for this release, such as 8000-8020 from an older script.
    /// </summary>
    private bool IsTooSmallPartOfGossip(string range) =>
        MiscFormats.TryPorts(range, out var ports)
        && !ports.Without(spec.Policies.Gossip).Any()
        && ports.Count < new ValidatorRequest { Image = validator.Image }.LeastPorts;
}
