namespace Slipway.Core.Doctor.Checks.Cpu;

/// <summary>A machine has every CPU that its profile names, as its firmware reports: known before anything is sent to it.</summary>
internal sealed class CpuCountCheck : NodeCheck
{
    public override string Id => "cpu.count";

    public override string Why => "kubelet does not start when the profile names missing CPUs, and the kernel rejects CPU masks with them";

    public override CheckStages Stages => CheckStages.Always;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Node.Layout?.Cpus is not { } cpus)
        {
            yield return NotApplicable("the node's profile has no CPU layout");
        }
        else if (subject.Seen.Threads is not { } threads)
        {
            yield return NotApplicable("the firmware does not report the number of CPUs");
        }
        else
        {
            var last = cpus.All.Cpus[^1];
            yield return Result(
                last < threads,
                $"CPU {last}",
                $"CPUs 0-{threads - 1}",
                "correct the CPUs of the profile, or create a separate profile for this machine"
            );
        }
    }
}
