using Slipway.Kernel.Tests;
using Xunit.v3;

// Most tests wait for the kernel or for the next status of an agent.
[assembly: Parallelization(MaxThreads = 5)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]
[assembly: Trait("Needs", "kernel")]

namespace Slipway.Kernel.Tests;

internal sealed class TestOrder() : LongTestsFirst(".Killed", "Shipped", ".StakeSource", ".Verdicts.");
