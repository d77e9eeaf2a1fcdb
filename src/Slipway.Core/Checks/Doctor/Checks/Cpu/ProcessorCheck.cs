namespace Slipway.Core.Doctor.Checks.Cpu;

/// <summary>A CPU that a validator can live on.</summary>
internal sealed class ProcessorCheck : NodeCheck
{
    private const int LeastThreads = 24;

    public override string Id => "hardware.cpu";

    public override string Why => "proof of history needs fast SHA-256: without SHA extensions and AVX2 a validator falls behind";

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (!subject.IsValidator || subject.Detail.Processor is not { } processor)
        {
            yield return subject.IsValidator ? Unknown("the node does not report its CPUs") : NotApplicable("no validator on this node");
            yield break;
        }

        foreach (var flag in (string[])["sha_ni", "avx2"])
        {
            var there = processor.Flags.Contains(flag);
            yield return Result(there, flag, there ? flag : $"not supported by {processor.Model}", "use another machine", flag);
        }

        yield return Result(
            processor.Count >= LeastThreads,
            $"{LeastThreads} threads or more",
            $"{processor.Count}, {processor.Model}",
            "Anza recommends at least 12 cores with two threads each",
            "threads",
            CheckOutcome.Warn
        );
    }
}
