using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Validators.Workload;

public sealed class EmptyDisksTests
{
    [Theory]
    [InlineData("arguments: [--no-snapshot-fetch]", NodeMode.Maintenance, "", false, "new disk for ledger.*--no-snapshot-fetch")]
    [InlineData("nodeArguments: {w1: --no-genesis-fetch}", NodeMode.Configured, "", false, "new disk.*--no-genesis-fetch")]
    [InlineData("arguments: [--use-snapshot-archives-at-startup=never]", NodeMode.Maintenance, null, false, "new disk")]
    [InlineData("arguments: [--no-snapshot-fetch]", NodeMode.Configured, "u-ledger", true, "is new")]
    [InlineData("arguments: [--no-snapshot-fetch]", NodeMode.Maintenance, "u-ledger", false, "^$")]
    [InlineData("arguments: [--use-snapshot-archives-at-startup=always]", NodeMode.Maintenance, "", true, "^$")]
    public void Arguments_that_need_a_ledger_are_named_where_there_is_none(
        string keys,
        NodeMode mode,
        string? content,
        bool isNew,
        string pattern
    )
    {
        var text = $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            nodes:
            - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A} }
            - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B}, profile: agave, disks: {ledger: {serial: C} } }
            validators: [{name: v, image: "r.example/agave:v4.5.0", nodes: [w1], {{keys}} }]
            """;
        var desired = Sample.Desired(1, 1) with { Spec = SpecReader.Read("cluster.yaml", text).Spec! };
        var disk = new DiskObservation("/dev/sdb", "C", "naa.1", "SSD", 1UL << 40, false, false) { Content = content };
        var observed = ObservedState.Nothing with
        {
            Nodes = new Dictionary<string, NodeObservation>
            {
                ["w1"] = new()
                {
                    Name = "w1",
                    Mode = mode,
                    Disks = [disk],
                },
            },
            Cluster = ObservedState.Nothing.Cluster with { Pairs = isNew ? [new("v", "validators", null, [])] : null },
        };

        Assert.Matches(pattern, string.Concat(EmptyDisks.Warnings(desired, observed)));
    }
}
