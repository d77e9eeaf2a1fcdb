namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to change the encryption of an existing volume. Talos encrypts a volume only when it formats it, and with different settings the
/// next boot hangs (Talos: internal/app/machined/pkg/controllers/block/internal/volumes/encrypt.go; siderolabs/talos#10653).
/// </summary>
internal static class VolumeRefusals
{
    public static IEnumerable<ChangeRefusal> Find(NodeSpec node, RunningSettings before, RunningSettings after)
    {
        foreach (var (volume, old) in before.Volumes)
        {
            if (!after.Volumes.TryGetValue(volume, out var wanted) || old.Intersect(wanted).Any() || (old.Count, wanted.Count) == (0, 0))
            {
                continue;
            }

            var (runs, asked) = (old.Count, wanted.Count) switch
            {
                (0, _) => ("not encrypted", "encrypted"),
                (_, 0) => ("encrypted", "not encrypted"),
                _ => ("encrypted with the keys that it was made with", "encrypted with other keys alone"),
            };
            yield return new ChangeRefusal(
                [node.Name],
                $"the volume {volume} is {runs}, and cannot become {asked} while it has data: the next boot would hang",
                runs,
                asked,
                old.Count > 0 && wanted.Count > 0
                    ? "add the new key in another slot, let the nodes reboot, and then remove the old key"
                    : "restore the previous encryption settings; or wipe one node at a time: run 'slipway node reset NAME', "
                        + "erase a volume on a data disk with 'talosctl wipe disk', "
                        + "move the patch to the patches of that node alone, and run 'slipway up'"
            )
            {
                EndsWithWipe = volume is "STATE" or "EPHEMERAL",
            };
        }
    }
}
