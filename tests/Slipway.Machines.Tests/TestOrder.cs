using Slipway.Machines.Tests;
using Xunit.v3;

// One for each kernel. A machine waits for the agent's next status half of the time.
[assembly: Parallelization(MaxThreads = 3)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]
[assembly: Trait("Needs", "machines")]

namespace Slipway.Machines.Tests;

internal sealed class TestOrder() : LongTestsFirst(".Nics.", "TunedMachine");
