using System.Text.RegularExpressions;
using Slipway.Core.Observing;

namespace Slipway.Core.Doctor.Checks.Disks;

/// <summary>A disk for Talos' volume EPHEMERAL, where the config chooses one.</summary>
internal sealed partial class EphemeralDiskCheck : NodeCheck
{
    public override string Id => "disk.ephemeral";

    public override string Why =>
        "Talos starts kubelet and etcd only after it found the disk of EPHEMERAL; if the disk is missing, it waits forever "
        + "(siderolabs/talos#9394)";

    public override CheckStages Stages => CheckStages.BlankMachine;

    public override bool EndsRun => false;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Intent.EphemeralDisk is { } match && subject.Seen.Disks is { Count: > 0 } disks)
        {
            yield return Result(
                disks.Any(disk => MayMatch(match, disk)),
                match,
                string.Join(", ", disks.Select(disk => $"{disk.Device} (serial {disk.Serial ?? "none"})")),
                "correct 'match' in the VolumeConfig of EPHEMERAL",
                otherwise: CheckOutcome.Warn
            );
        }
    }

    /// <summary>Judges what a disk is compared with by marks that are known here; anything else in the expression may hold.</summary>
    private static bool MayMatch(string expression, DiskObservation disk) =>
        Choice().IsMatch(expression)
        || Equality()
            .Matches(expression)
            .All(term =>
                term.Groups["value"].Value
                == term.Groups["field"].Value switch
                {
                    "serial" => disk.Serial ?? "",
                    "wwid" => disk.Wwid ?? "",
                    "model" => disk.Model ?? "",
                    _ => disk.Device,
                }
            );

    /// <summary>Signs that not every comparison has to hold.</summary>
    [GeneratedRegex(@"\|\||\?|!\s*\(", RegexOptions.CultureInvariant)]
    private static partial Regex Choice();

    [GeneratedRegex(
        """disk\.(?<field>serial|wwid|model|dev_path)\s*==\s*(?<quote>["'])(?<value>[^"'\\]*)\k<quote>""",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Equality();
}
