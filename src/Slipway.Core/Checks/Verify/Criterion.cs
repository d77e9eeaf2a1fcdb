namespace Slipway.Core.Evidence;

/// <summary>A requirement, and the function that evaluates it from query results. It is pure and makes no queries itself.</summary>
/// <param name="Id">The criterion's ID, such as <c>policies.in-force</c>. IDs are stable, because scripts use them.</param>
/// <param name="Asked">The requirement, as a statement that is true if the criterion is proven.</param>
internal sealed record Criterion(string Id, string Asked, Func<ClusterAnswers, IEnumerable<Proof>> Judge)
{
    /// <summary>Decides how a failure of this criterion at the end of a run affects the run.</summary>
    public Func<ClusterAnswers, FailureImpact> AfterRun { get; init; } = _ => FailureImpact.Binds;

    /// <summary>True if the criterion only reads settings, so that its best result is "configured".</summary>
    public bool ReadsSettings { get; init; }

    public EvidenceLine Evaluate(string area, ClusterAnswers answers)
    {
        List<Proof> proofs = [.. ReadsSettings ? Judge(answers).Select(Proof.MarkConfigured) : Judge(answers)];
        if (proofs.Count == 0)
        {
            // No node was queried, so the result is unknown.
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

/// <summary>How a failed criterion affects a run.</summary>
internal enum FailureImpact
{
    /// <summary>The run fails.</summary>
    Binds,

    /// <summary>The run only warns, because the criterion can fail in a cluster that matches its spec.</summary>
    Warns,

    /// <summary>The criterion is skipped, because the run checks it with a separate condition.</summary>
    JudgedApart,
}
