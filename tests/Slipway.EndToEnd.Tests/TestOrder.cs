using Slipway.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

// Runs also wait, and each has machines of its own. Ten keep two cores busy; more only starve the deadlines of connections and kubelets.
[assembly: Parallelization(Mode = ParallelMode.All, MaxThreads = 10)]
[assembly: TestCollectionOrderer(typeof(TestOrder))]
[assembly: Trait("Needs", "helm")]
[assembly: Trait("Needs", "kubectl")]

namespace Slipway.EndToEnd.Tests;

/// <summary>Tests that mostly wait alternate with tests that compute, so that the CPUs have work all the time.</summary>
internal sealed class TestOrder()
    : LongTestsFirst(
        ".KillInUpgrade",
        ".KillInLeaving",
        ".UpgradePath",
        ".Faults.",
        ".Upgrades.UpgradeTests",
        ".KillAfterEveryEffect",
        ".Redaction.",
        ".Kills.",
        ".Installing.",
        ".Recovery.",
        ".Policies.",
        ".ServeTests",
        ".AtOnce",
        ".Page.",
        ".HarmfulChanges",
        ".Versions.",
        ".Upgrades.",
        ".Xdp.",
        ".Init.",
        ".Trust.",
        ".NodeLifecycle.",
        ".Acceptance.",
        ".Daemon.",
        ".Verify.",
        ".Doctor.",
        "StandingCluster",
        ".Rehearse."
    );
