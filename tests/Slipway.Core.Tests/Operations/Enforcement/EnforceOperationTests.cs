using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Enforcement;

public sealed class EnforceOperationTests
{
    [Theory]
    [InlineData("policies: {enabled: false}", "cluster.yaml", "policies.enabled is false")]
    [InlineData("policies: {audit: &shared true}", "cluster.yaml", "cannot be changed automatically")]
    [InlineData("policies: {audit: true}", null, "cannot be changed automatically")]
    public void Disabled_policies_and_specs_that_cannot_be_edited_are_refused(string keys, string? path, string message)
    {
        var error = Assert.Throws<BadInputException>(() => EnforceOperation.CreateEdit(CreateSource(keys, path)));

        Assert.Contains(message, Assert.Single(error.Diagnostics).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_spec_that_already_enforces_policies_is_not_edited() =>
        Assert.Null(EnforceOperation.CreateEdit(CreateSource("policies: {audit: false}", path: null)));

    [Theory]
    [InlineData("cilium: {values: {policyAuditMode: true}}", "remove policyAuditMode")]
    [InlineData("", "give a worker 'profile: ")]
    public async Task Enforcement_that_would_be_overridden_or_untested_is_refused(string keys, string hint)
    {
        using var cluster = new FakeCluster(controlPlanes: 1, workers: 1);
        cluster.Desired = SingleWorker.Render("", keys + "\npolicies: {audit: false}");
        var source = CreateSource(keys, "cluster.yaml");
        var operation = EnforceOperation.Create(source, EnforceOperation.CreateEdit(source));
        var run = cluster.Context(new ReadOnlyJournal(cluster.Folder.Path));

        var error = await Assert.ThrowsAsync<BadInputException>(() => operation(run, TestContext.Current.CancellationToken));

        Assert.Contains(hint, Assert.Single(error.Diagnostics).Hint, StringComparison.Ordinal);
    }

    private static SpecSource CreateSource(string clusterKeys, string? path) =>
        new("cluster.yaml", path, SingleWorker.Write("", clusterKeys), _ => throw new NotSupportedException());
}
