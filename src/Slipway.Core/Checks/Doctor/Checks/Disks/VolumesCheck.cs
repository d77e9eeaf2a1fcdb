using Slipway.Core.Configs;

namespace Slipway.Core.Doctor.Checks.Disks;

/// <summary>The user volumes of the node's config are mounted.</summary>
internal sealed class VolumesCheck : NodeCheck
{
    public override string Id => "disk.volume";

    public override string Why => "Talos calls a node ready without its volumes, and a pod that needs one never starts";

    /// <summary>A run waits for volumes by a condition of its own: formatting takes longer than a check may fail.</summary>
    public override CheckStages Stages => CheckStages.LiveNode;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        var volumes = subject.Detail.Volumes;

        // Without the role os:admin the config is not told, and the volumes are.
        var names = UserVolumes.Names(subject.Seen).Union(volumes?.Select(volume => volume.Name) ?? []).ToList();
        if (names.Count == 0)
        {
            yield return NotApplicable("the config has no user volumes");
        }

        foreach (var name in names)
        {
            var problem = volumes is null ? null : UserVolumes.FindProblem(name, volumes);
            yield return volumes is null
                ? Unknown("the node does not report its volumes", name)
                : Result(
                    problem is null,
                    "mounted",
                    problem ?? $"mounted at /var/mnt/{name}",
                    $"check the disk and 'talosctl -n {subject.Node.Address} get volumestatus'; a volume waits while another one fails",
                    name
                );
        }
    }
}
