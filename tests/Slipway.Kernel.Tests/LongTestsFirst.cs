using Slipway.Kernel.Tests;
using Slipway.Kernel.Tests.Service;
using Xunit.Sdk;
using Xunit.v3;

// Most tests wait for the kernel or for the next status of an agent.
[assembly: Parallelization(MaxThreads = 5)]
[assembly: TestCollectionOrderer(typeof(LongTestsFirst))]

namespace Slipway.Kernel.Tests;

/// <summary>Starts with the second build of the agent and the kill tests, so that neither runs alone at the end.</summary>
internal sealed class LongTestsFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => [.. testCollections.OrderBy(collection => Rank(collection.TestCollectionDisplayName))];

    private static int Rank(string name) =>
        name == nameof(Shipped) ? 0
        : name.Contains(".Killed", StringComparison.Ordinal) ? 1
        : 2;
}
