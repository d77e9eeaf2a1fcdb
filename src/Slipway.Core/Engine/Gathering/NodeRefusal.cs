namespace Slipway.Core.Identity.Effects;

/// <summary>
/// Detects and reports a node that responds but denies access or cannot be trusted, such as a node of another cluster or an impostor.
/// </summary>
internal static class NodeRefusal
{
    public static bool Is(NodeObservation seen) =>
        seen.Failure is { Reason: FailureReason.WrongNode or FailureReason.PermissionDenied or FailureReason.UntrustedPeer };

    public static SlipwayException Create(string phase, NodeSpec node, NodeFailure failure, string expected) =>
        new(failure.Reason, failure.Message)
        {
            Node = node.Name,
            Expected = expected,
            Found = failure.Message,
            Hint = phase is PhaseIds.Install or PhaseIds.InstallWorkers
                ? $"check the machine's console, the address {node.Address} and the secrets file, then run the same command again"
                : "nothing was sent to the machine; another run may have configured it with other secrets. Check the address "
                    + $"{node.Address}, the secrets file and the node's fingerprint"
                    + failure switch
                    {
                        { IsOfOtherCluster: true } => $"; {CaRotation.WayOn}",
                        { Reason: FailureReason.PermissionDenied } => $"; {CaRotation.LeftOut}",
                        _ => "",
                    },
        };
}
