using System.ComponentModel;
using Slipway.Core.Identity;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Fetches the data that a stage's checks need from one node, and runs the checks. It changes nothing. Data that the node does not provide
/// becomes a check result, never an exception.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NodeExaminer(ITalosFleet fleet)
{
    /// <summary>Checks a node outside of a run.</summary>
    /// <param name="desired">The desired state; null to check the node against its own config.</param>
    public async Task<NodeCheckup> ExamineAsync(DesiredState? desired, NodeSpec node, CancellationToken cancellationToken)
    {
        var port = fleet.Node(node);
        var seen = await port.ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.Mode == NodeMode.Unreachable)
        {
            return Checkup(node, seen, [Silent(seen, hasSpec: desired is not null)]);
        }

        var subject = desired is null ? NodeSubjects.Create(node, seen) : NodeSubjects.Create(desired, node, seen, CheckStages.LiveNode);
        return await ExamineAsync(port, subject, cancellationToken);
    }

    /// <summary>Checks a node that a run has just observed.</summary>
    public Task<NodeCheckup> ExamineAsync(
        DesiredState desired,
        NodeSpec node,
        NodeObservation seen,
        CheckStages stage,
        CancellationToken cancellationToken
    ) => ExamineAsync(fleet.Node(node), NodeSubjects.Create(desired, node, seen, stage), cancellationToken);

    private static async Task<NodeCheckup> ExamineAsync(ITalosNode port, NodeSubject subject, CancellationToken cancellationToken)
    {
        try
        {
            subject = await CompleteAsync(port, subject, cancellationToken);
            return Checkup(subject.Node, subject.Seen, NodeChecks.Run(subject));
        }
        catch (SlipwayException error)
            when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.UntrustedPeer)
        {
            var failed = subject.Seen with { Failure = new NodeFailure(error.Reason, LateAnswer.Describe(error)) };
            return Checkup(subject.Node, subject.Seen, [Silent(failed, hasSpec: subject.Spec is not null)]);
        }
    }

    /// <summary>
    /// Fetches the details, folders and files that the checks need. Folders come first, because some checks derive file names from the
    /// listings.
    /// </summary>
    private static async Task<NodeSubject> CompleteAsync(ITalosNode port, NodeSubject subject, CancellationToken cancellationToken)
    {
        var checks = NodeChecks.At(subject.Stage).ToList();
        if (subject.Runs)
        {
            var detail = await port.DetailAsync(cancellationToken);
            var apiServer = await FindApiServerProblemAsync(port, subject.Seen, cancellationToken);
            subject = subject with { Detail = detail with { ApiServerProblem = apiServer } };
        }
        else if (subject.IsValidator || subject.Node.Layout is not null)
        {
            // Only the hardware matters at this stage, because the run is about to change the rest.
            var detail = await port.DetailAsync(cancellationToken);
            subject = subject with { Detail = subject.Detail with { Processor = detail.Processor, MemoryMib = detail.MemoryMib } };
        }

        List<string> folders = [.. checks.SelectMany(check => check.Folders(subject)).Distinct()];
        if (folders.Count > 0)
        {
            subject = subject with { Detail = subject.Detail with { Folders = await port.ListFoldersAsync(folders, cancellationToken) } };
        }

        // Reading files requires the admin role, which no client has in maintenance mode.
        List<string> files =
            subject.Stage == CheckStages.BlankMachine ? [] : [.. checks.SelectMany(check => check.Files(subject)).Distinct()];
        return files.Count == 0
            ? subject
            : subject with
            {
                Detail = subject.Detail with { Files = await port.ReadFilesAsync(files, cancellationToken) },
            };
    }

    private static async Task<string?> FindApiServerProblemAsync(ITalosNode port, NodeObservation seen, CancellationToken cancellationToken)
    {
        try
        {
            return
                seen is { Mode: NodeMode.Configured, Ready: false }
                && seen.MachineType == NodeIdentityCheck.TalosName(NodeRole.ControlPlane)
                ? await ApiServerPod.FindProblemAsync(port, cancellationToken)
                : null;
        }
        catch (SlipwayException)
        {
            // The reader role may not be allowed to list the pods. Fall back to the reasons that the node reports.
            return null;
        }
    }

    private static NodeCheckup Checkup(NodeSpec node, NodeObservation seen, IReadOnlyList<CheckLine> lines) =>
        new()
        {
            Node = node.Name,
            Address = node.Address,
            Role = seen.MachineType,
            Talos = seen.Talos?.ToString(),
            Checks = lines,
        };

    private static CheckLine Silent(NodeObservation seen, bool hasSpec)
    {
        const string CheckMachine = "check that the machine is on, its address is correct, and port 50000 is reachable";
        var fix = seen.Failure?.Reason switch
        {
            null or FailureReason.Unreachable or FailureReason.TimedOut when !hasSpec => CheckMachine,
            null or FailureReason.Unreachable or FailureReason.TimedOut =>
                $"{CheckMachine}; if it is gone for good, 'slipway node replace' puts another machine in its place. "
                    + $"On a new machine, {MemoryBoot.IfHalted}",
            FailureReason.MaintenanceMode => "run the command where the machine is reachable, or through a bastion with HTTPS_PROXY",
            FailureReason.BadInput => "correct the setting that the error names",
            _ when !hasSpec => "another machine may have this address, or the talosconfig belongs to another cluster",
            _ => "another machine may have this address, or the secrets file belongs to another cluster"
                + (seen.Failure.IsOfOtherCluster ? $"; {CaRotation.WayOn}" : ""),
        };
        var verdict = Verdict.Unknown(seen.Failure?.Message ?? "its Talos API does not respond", fix: fix);
        return CheckLine.From(SilentCheck, "the state of an unreachable node is unknown", verdict);
    }

    /// <summary>The ID of the only check result of an unreachable node.</summary>
    internal const string SilentCheck = "node.answers";
}
