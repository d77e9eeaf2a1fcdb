using System.ComponentModel;
using Slipway.Core.Evidence.Criteria;

namespace Slipway.Core.Evidence;

/// <summary>All criteria that 'slipway verify' checks, in the order in which they are reported.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CriteriaList
{
    private static readonly (string Area, IReadOnlyList<Criterion> Criteria)[] s_areas =
    [
        ("Cilium", CiliumCriteria.All),
        ("Connections", ConnectivityCriteria.All),
        ("Security", SecurityCriteria.All),
        ("XDP filter", FilterCriteria.All),
        ("Performance", PerformanceCriteria.All),
        ("Observability", ObservabilityCriteria.All),
        ("Nodes", NodeCriteria.All),
    ];

    public static IReadOnlyList<EvidenceLine> Evaluate(ClusterAnswers answers) =>
        [.. s_areas.SelectMany(area => area.Criteria.Select(criterion => criterion.Evaluate(area.Area, answers)))];

    /// <summary>Evaluates the criteria for the end of a run, each with the effect of its failure on the run.</summary>
    internal static IEnumerable<(EvidenceLine Line, FailureImpact Weight)> Weigh(ClusterAnswers answers) =>
        from area in s_areas
        from criterion in area.Criteria
        let weight = criterion.AfterRun(answers)
        where weight != FailureImpact.JudgedApart
        select (criterion.Evaluate(area.Area, answers), weight);
}
