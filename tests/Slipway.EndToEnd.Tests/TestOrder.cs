using Slipway.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

// Runs wait more than they compute, and each has machines of its own. The number is fixed: fewer CPUs do not shorten the waits.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 16)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]

namespace Slipway.EndToEnd.Tests;

internal sealed class TestOrder()
    : LongTestsFirst(
        ".Kills.",
        ".UpgradePath",
        ".Faults.Cut",
        ".Recovery.",
        ".Policies.",
        ".Faults.Api",
        ".Upgrades.",
        ".Faults.Slow",
        ".Leaving.",
        ".Trust.",
        ".Rehearse.",
        "StandingCluster",
        ".Faults."
    );
