using Xunit.Sdk;
using Xunit.v3;

namespace Slipway.Testing;

/// <summary>Orders a suite so that no long test runs alone at its end. Each suite has a TestOrder that derives from this.</summary>
/// <param name="first">Parts of the names of namespaces, classes or collections, in the order in which they start.</param>
internal abstract class LongTestsFirst(params string[] first) : ITestCollectionOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => [.. testCollections.OrderBy(collection => Rank(collection.TestCollectionDisplayName))];

    private int Rank(string name) => first.TakeWhile(part => !name.Contains(part, StringComparison.Ordinal)).Count();
}
