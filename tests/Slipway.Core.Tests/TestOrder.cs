using System.Runtime.CompilerServices;
using Slipway.Core.Tests;
using Slipway.Testing.Simulation;
using Xunit.v3;

// Many tests wait for a virtual clock.
[assembly: Parallelization(MaxThreads = 12)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]

namespace Slipway.Core.Tests;

internal sealed class TestOrder() : LongTestsFirst("RolloutTests", ".UpgradeTests", ".NodeDrain", ".BrokenSpecs", ".Daemon.")
{
    [ModuleInitializer]
    public static void PrepareThreadPool() => SharedPool.Prepare();
}
