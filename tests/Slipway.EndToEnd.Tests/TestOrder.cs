using Slipway.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

// Runs also wait, and each has machines of its own. Eight keep two cores busy; more only starve the deadlines of connections and kubelets.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 8)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]
[assembly: Trait("Needs", "programs")]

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
