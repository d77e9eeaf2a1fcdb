using Slipway.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

// Runs wait more than they compute, and each has machines of its own. The number is fixed: fewer CPUs do not shorten the waits.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 12)]
[assembly: TestCollectionOrderer(typeof(LongTestsFirst))]

namespace Slipway.EndToEnd.Tests;

/// <summary>Starts with the long kill tests and ends with the many short fault tests, so that no CPU idles at the end.</summary>
internal sealed class LongTestsFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => [.. testCollections.OrderBy(collection => Rank(collection.TestCollectionDisplayName))];

    private static int Rank(string name) =>
        name.Contains($".{nameof(Kills)}.", StringComparison.Ordinal) ? 0
        : name.Contains($".{nameof(Faults)}.", StringComparison.Ordinal) ? 2
        : 1;
}
