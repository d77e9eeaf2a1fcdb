using System.Runtime.CompilerServices;
using Slipway.Repository.Tests;
using Slipway.Testing.Simulation;
using Xunit.v3;

// Many tests wait for a script or for another program.
[assembly: Parallelization(MaxThreads = 12)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]

namespace Slipway.Repository.Tests;

internal sealed class TestOrder() : LongTestsFirst(".TestScriptTests", ".Architecture.")
{
    [ModuleInitializer]
    public static void PrepareThreadPool() => SharedPool.Prepare();
}
