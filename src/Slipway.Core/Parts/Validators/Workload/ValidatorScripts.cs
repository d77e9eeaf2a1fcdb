namespace Slipway.Core.Validators;

/// <summary>
/// The scripts in a validator's container. They use only the shell and sleep. Kubernetes rewrites <c>$$</c> and
/// <c>$(VARIABLE)</c> in commands, so neither occurs here.
/// </summary>
internal static class ValidatorScripts
{
    /// <summary>At the end of an argument, these stand for the first and the last CPU that the pod has.</summary>
    public const string PohCpu = "@POH_CPU@",
        XdpCpu = "@XDP_CPU@";

    /// <summary>Shreds of the next few slots are there before they are replayed.</summary>
    public const int MaxSlotsBehind = 16;

    /// <summary>Between the probe's two readings of the slot: longer than the four slots of a leader that is absent.</summary>
    public const int SecondsToAdvance = 2;

    /// <summary>
    /// For <c>sh -c</c>, with the ledger's folder, the CPUs to avoid, and Agave's arguments. Kubelet picks a pod's CPUs only when it
    /// starts. The shell stays the first process: Agave has no handler for SIGTERM, so it would never get one there. A preStop hook would
    /// not do, because only kubelet runs it, and not when the container runtime is told to stop the pod.
    /// </summary>
    public static string Start { get; } = ScriptFiles.Read("start.sh");

    /// <summary>
    /// For <c>bash -c</c>, with the RPC's port, the most slots behind and the seconds to advance. It follows <see cref="CatchUp"/>.
    /// Kubernetes shows the output in the pod's events.
    /// </summary>
    public static string Ready { get; } = ScriptFiles.Read("ready.sh");
}
