namespace Slipway.Core.Validators;

/// <summary>
/// The scripts in a validator's container. They use only the shell and sleep. Kubernetes rewrites <c>$$</c> and
/// <c>$(VARIABLE)</c> in commands, so neither occurs here.
/// </summary>
internal static class ValidatorScripts
{
    /// <summary>Placeholders at the end of an argument, which the start script replaces with the pod's first and last CPU.</summary>
    public const string PohCpu = "@POH_CPU@",
        XdpCpu = "@XDP_CPU@";

    /// <summary>
    /// The lag in slots that still counts as caught up. Some lag is normal, because the shreds of the next few slots always arrive before
    /// they are replayed.
    /// </summary>
    public const int MaxSlotsBehind = 16;

    /// <summary>The pause between the probe's two slot readings. It is longer than the four slots of an absent leader.</summary>
    public const int SecondsToAdvance = 2;

    /// <summary>
    /// The start script for <c>sh -c</c>. Its arguments are the ledger directory, the CPUs to avoid, and Agave's arguments. It fills in the
    /// CPUs, which the kubelet assigns only when the pod starts. The shell stays PID 1, because Agave has no SIGTERM handler and would
    /// never receive the signal as PID 1. A preStop hook is not enough, because it does not run when the pod is stopped directly through
    /// the container runtime.
    /// </summary>
    public static string Start { get; } = ScriptFiles.Read("start.sh");

    /// <summary>
    /// The readiness probe for <c>bash -c</c>, which applies the rule of <see cref="CatchUp"/>. Its arguments are the RPC port, the maximum
    /// lag in slots, and the seconds between two readings. Kubernetes shows its output in the pod's events.
    /// </summary>
    public static string Ready { get; } = ScriptFiles.Read("ready.sh");
}
