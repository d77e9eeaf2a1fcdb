using System.Runtime.CompilerServices;
using Slipway.Integration.Tests;
using Slipway.Testing.Simulation;
using Xunit.v3;

// Many tests wait for a virtual clock or for helm.
[assembly: Parallelization(MaxThreads = 12)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]

namespace Slipway.Integration.Tests;

internal sealed class TestOrder()
    : LongTestsFirst(
        ".FaultInjection.",
        "RolloutTests",
        ".SopsTests",
        ".HelmProcess",
        ".NodeLife",
        ".NetworkTrial",
        ".ApplyMode",
        ".Lifecycle",
        ".EtcdRule",
        ".ProbePods",
        ".Rehears",
        ".Daemon.",
        ".Stake."
    )
{
    [ModuleInitializer]
    public static void PrepareThreadPool() => SharedPool.Prepare();
}
