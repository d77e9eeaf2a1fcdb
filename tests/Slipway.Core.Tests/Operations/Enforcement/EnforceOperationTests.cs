using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Enforcement;

public sealed class EnforceOperationTests
{
    [Theory]
    [InlineData("policies: {audit: &shared true}", "cluster.yaml", "cannot be changed automatically")]
    [InlineData("policies: {audit: true}", null, "cannot be changed automatically")]
    public void Specs_that_cannot_be_edited_are_refused(string keys, string? path, string message)
    {
        var error = Assert.Throws<BadInputException>(() => EnforceOperation.CreateEdit(CreateSource(keys, path)));

        Assert.Contains(message, Assert.Single(error.Diagnostics).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_spec_that_already_enforces_policies_is_not_edited() =>
        Assert.Null(EnforceOperation.CreateEdit(CreateSource("policies: {audit: false}", path: null)));

    [Fact]
    public void Disabled_policies_are_enabled_and_enforced()
    {
        var source = CreateSource("policies: {enabled: false}", "cluster.yaml");

        var policies = source.Read(EnforceOperation.CreateEdit(source)!.After).Policies;

        Assert.Equal((true, false), (policies.Enabled, policies.Audit));
    }

    [Fact]
    public async Task Enforcement_that_the_Helm_values_would_override_is_refused()
    {
        const string Keys = "cilium: {values: {policyAuditMode: true}}";
        using var cluster = new FakeCluster(controlPlanes: 1, workers: 1);
        cluster.Desired = SingleWorker.Render("", Keys + "\npolicies: {audit: false}");
        var source = CreateSource(Keys, "cluster.yaml");
        var operation = EnforceOperation.Create(source);
        var run = cluster.Context(new ReadOnlyJournal(cluster.Folder.Path));

        var error = await Assert.ThrowsAsync<BadInputException>(() => operation(run, TestContext.Current.CancellationToken));

        Assert.Contains("remove policyAuditMode", Assert.Single(error.Diagnostics).Hint, StringComparison.Ordinal);
    }

    private static SpecSource CreateSource(string clusterKeys, string? path) =>
        new("cluster.yaml", path, SingleWorker.Write("", clusterKeys), _ => throw new NotSupportedException());
}
