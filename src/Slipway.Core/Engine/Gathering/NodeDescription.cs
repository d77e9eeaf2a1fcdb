using System.ComponentModel;

namespace Slipway.Core.Observing.Effects;

/// <summary>Describes a node's state in a few words.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeDescription
{
    internal const string StaleMember = "not in etcd";

    public static string Describe(NodeObservation seen) =>
        seen.Mode switch
        {
            _ when seen.IsNotAnswering => "not answering",
            NodeMode.Unreachable when seen.Fingerprint is not null => "in maintenance mode, with another fingerprint than in the spec",
            NodeMode.Unreachable => $"unreachable: {seen.Failure!.Message}",
            _ when MemoryBoot.FindSign(seen) is not null => MemoryBoot.State,
            NodeMode.Maintenance when seen.Stage is NodeStage.Unknown or NodeStage.Maintenance => "in maintenance mode",
            _ when seen.InstallFailure is { } failure => $"installation failed, Talos retries: {failure}",
            _ when seen.Ready && seen.Stage == NodeStage.Running => "running, ready",
            _ when seen.Unmet.Count > 0 => $"{Describe(seen.Stage)}, waiting for "
                + $"{string.Join(", ", seen.Unmet.Select(unmet => unmet.Name))}",
            _ => Describe(seen.Stage),
        };

    /// <summary>Returns a short description for a table column. The full reason is printed separately.</summary>
    public static string Brief(NodeObservation seen) =>
        seen switch
        {
            { Mode: not NodeMode.Unreachable } or { IsNotAnswering: true } => Describe(seen),
            { Failure.IsOfOtherCluster: true } => "belongs to another cluster",
            { Failure.Reason: FailureReason.WrongNode } => "another machine",
            { Failure.Reason: FailureReason.UntrustedPeer } => "not trusted",
            { Failure.Reason: FailureReason.PermissionDenied } => "access denied",
            { Failure.Reason: FailureReason.MaintenanceMode } => "no direct route",
            { Failure.Reason: FailureReason.BadInput } => "wrong settings",
            _ => "unreadable",
        };

    public static string Describe(NodeStage stage) =>
        stage switch
        {
            NodeStage.ShuttingDown => "shutting down",
            NodeStage.Maintenance => "in maintenance mode",
            _ => stage.ToString().ToLowerInvariant(),
        };
}
