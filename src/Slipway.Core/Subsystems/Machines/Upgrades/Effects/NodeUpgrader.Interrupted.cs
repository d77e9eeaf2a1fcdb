namespace Slipway.Core.Upgrades.Effects;

/// <content>Determines the result of an installer call whose response was lost, or whose run was killed.</content>
internal sealed partial class NodeUpgrader
{
    /// <summary>
    /// Decides whether the installer must run. If it was already called since the node booted, and it is unknown whether the image was
    /// written, this method first reboots the node to find out.
    /// </summary>
    /// <returns>False if the image is already written or running.</returns>
    private async Task<bool> NeedsInstallerAsync(Upgrade upgrade, CancellationToken cancellationToken)
    {
        var node = upgrade.Node;
        var mark = upgrade.Mark;
        if (await marks.ReadAsync(upgrade.Running, cancellationToken) is not { Progress: UpgradeProgress.AwaitsReboot } last)
        {
            // Older Slipway releases wrote no upgrade mark on the Node, so fall back to the upgrade record in the state directory.
            return mark.BootId is null || latest.Local.Upgraded.GetValueOrDefault(node.Name) != new UpgradeRecord(mark.Image, mark.BootId);
        }

        if (last.Mark.IsWritten && mark.Repeats(last))
        {
            return false;
        }

        upgrade.Running = await RebootAndLookAsync(node, last, cancellationToken);
        switch (last.Mark.FindProgress(upgrade.Running))
        {
            case UpgradeProgress.RunsFormer:
                await marks.UpdateAsync(node, last.Mark with { IsLeft = true, IsWritten = false }, upgrade.Running, cancellationToken);

                // The pulled image may not have survived the reboot.
                await PullAsync(upgrade, cancellationToken);
                return !upgrade.IsUnderWay;
            case UpgradeProgress.RunsNew when mark.Repeats(last):
                upgrade.IsUnderWay = true;
                return false;
            case var progress:
                throw new SlipwayException(
                    FailureReason.Unsafe,
                    $"{node.Name} ({node.Address}): {upgrade.Image.Name} was not installed again"
                )
                {
                    Node = node.Name,
                    Expected = "the system from before the interrupted upgrade",
                    Found =
                        progress == UpgradeProgress.Unknown
                            ? "the node tells nothing in which that system and the new one differ"
                            : $"Talos {upgrade.Running.Talos} from another image",
                    Step = NextStep.Retry("run the same command again: its plan says whether the previous system is overwritten"),
                };
        }
    }

    private async Task<NodeObservation> RebootAndLookAsync(NodeSpec node, LastUpgrade last, CancellationToken cancellationToken)
    {
        var talos = fleet.Node(node);
        await clock.WaitUntilAsync(
            $"no installer runs on {node.Name}",
            clock.Options.UpgradeTimeout,
            async token =>
            {
                try
                {
                    return await talos.RunsInstallerAsync(token) ? "an installer runs" : null;
                }
                catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
                {
                    return error.Message;
                }
            },
            found =>
                new(FailureReason.TimedOut, $"{node.Name} ({node.Address}): the installer of an earlier call does not end")
                {
                    Node = node.Name,
                    Expected = "the installer ends",
                    Found = found,
                    Step = NextStep.Retry($"check 'talosctl -n {node.Address} logs machined', then run the same command to continue"),
                },
            cancellationToken
        );
        if (last.Seen.EtcdMemberId is not null)
        {
            await quorum.AwaitAsync(node, cancellationToken);
        }

        // If the written image is no longer wanted, roll back so that it never boots.
        var (step, ask) = last.Mark.IsWritten
            ? ("boot the running system again, in the place of an image that is no longer wanted", talos.RollbackAsync)
            : ("reboot to see whether the image was written", (Func<CancellationToken, Task>)talos.RebootAsync);
        await request.StepAsync(node, last.Seen, step, () => ask(CancellationToken.None), cancellationToken);
        return await AwaitBootAsync(node, last.Seen, cancellationToken);
    }
}
