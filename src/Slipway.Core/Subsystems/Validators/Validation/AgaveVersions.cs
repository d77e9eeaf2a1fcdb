namespace Slipway.Core.Validators;

/// <summary>Warns of a version of Agave that cannot follow its Solana cluster, or whose options Slipway does not know.</summary>
internal static class AgaveVersions
{
    public static IEnumerable<PodFinding> Check(ValidatorRequest request)
    {
        if (request.Version is not { } version)
        {
            yield return Warning(
                "the tag is no version: Agave 4.2 or newer is assumed, and older than 5.0",
                "a tag that is the version, such as agave:v4.5.0",
                "the options follow from the version"
            );
            yield break;
        }

        var agave = VersionTable.Known.Agave;
        var options = AgaveOption.Parse(request.Arguments);
        if (agave.IsNewer(version))
        {
            yield return Warning(
                $"Agave {version} is newer than all that Slipway knows, and gets the options of {agave.Last.Line}",
                $"Agave {agave.Last.Line} or older",
                "compare the arguments with its changelog, and start it on a spare first"
            );
        }

        // The comparison ignores the pre-release part, because Jito's tags, such as v4.3.0-jito, look like pre-releases.
        if (
            VersionTable.Known.Solana.FirstOrDefault(known => options.Any(option => option.Identifies(known.Cluster))) is { } floor
            && (version.Major, version.Minor, version.Patch).CompareTo((floor.Oldest.Major, floor.Oldest.Minor, floor.Oldest.Patch)) < 0
        )
        {
            yield return Warning(
                $"Agave {version} cannot follow {floor.Cluster}, which {floor.Reason}",
                $"Agave {floor.Oldest.Line} or newer",
                $"{floor.Recommended} was recommended on {VersionTable.Format(VersionTable.Known.Date)}"
            );
        }

        static PodFinding Warning(string message, string expected, string hint) => PodFinding.Warning("image", message, expected, hint);
    }
}
