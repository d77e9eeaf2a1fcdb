namespace Slipway.Core.Evidence;

/// <summary>Something that was asked for, and how answers show whether it is so. Pure: it asks nobody.</summary>
/// <param name="Id">Such as <c>policies.in-force</c>; stable, for scripts.</param>
/// <param name="Asked">A sentence that is true when it is proven.</param>
internal sealed record Criterion(string Id, string Asked, Func<ClusterAnswers, IEnumerable<Proof>> Judge)
{
    /// <summary>What it means for a run that the criterion is false at its end.</summary>
    public Func<ClusterAnswers, Weight> AfterRun { get; init; } = _ => Weight.Binds;

    /// <summary>True when its answers only repeat settings, so that it is configured at best.</summary>
    public bool ReadsSettings { get; init; }

    public EvidenceLine Evaluate(string area, ClusterAnswers answers)
    {
        List<Proof> proofs = [.. ReadsSettings ? Judge(answers).Select(Proof.MarkConfigured) : Judge(answers)];
        if (proofs.Count == 0)
        {
            // Nobody was asked, so nothing is known.
            proofs.Add(Proof.From(null, Verdict.Unknown("no node responded")));
        }

        return new EvidenceLine
        {
            Id = Id,
            Area = area,
            Asked = Asked,
            Outcome = proofs.Max(proof => proof.Outcome),
            Proofs = proofs,
        };
    }
}

/// <summary>What a false criterion means for a run.</summary>
internal enum Weight
{
    /// <summary>The run fails.</summary>
    Binds,

    /// <summary>The criterion can be false in a cluster that is as its spec asks.</summary>
    Warns,

    /// <summary>The run has a condition of its own for it.</summary>
    JudgedApart,
}
