using Slipway.Tests;
using Xunit.v3;

// Many tests wait for a virtual clock or for helm.
[assembly: Parallelization(MaxThreads = 12)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]

namespace Slipway.Tests;

internal sealed class TestOrder()
    : LongTestsFirst(
        ".Misfortunes",
        "RolloutTests",
        ".SopsTests",
        ".TestScriptTests",
        ".HelmProcess",
        ".NodeLife",
        ".NetworkTrial",
        ".UpgradeTests",
        ".ApplyMode",
        ".Lifecycle",
        ".EtcdRule",
        ".NodeDrain",
        ".ProbePods",
        ".BrokenSpecs",
        ".PatchFuzz",
        ".Architecture.",
        ".Rehears",
        ".Daemon.",
        ".Stake."
    );
