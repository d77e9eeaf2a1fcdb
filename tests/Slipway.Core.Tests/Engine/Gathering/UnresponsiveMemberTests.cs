using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Gathering;

public sealed class UnresponsiveMemberTests
{
    [Fact]
    public async Task A_member_that_times_out_is_reported_without_the_gRPC_error()
    {
        var folders = new Dictionary<string, IReadOnlyList<string>> { [EtcdSurvey.DatabaseFolder] = [EtcdSurvey.DatabaseFile] };
        var machine = Stub.Create<ITalosNode>(
            (method, _) =>
                method.Name == nameof(ITalosNode.ListFoldersAsync)
                    ? Task.FromResult<IReadOnlyDictionary<string, IReadOnlyList<string>>>(folders)
                    : throw new SlipwayException(FailureReason.TimedOut, "EtcdStatus failed: context deadline exceeded")
        );
        var node = Sample.Desired().Spec.ControlPlanes.First();

        var health = await EtcdSurvey.AskAsync(Stub.Create<ITalosFleet>(() => machine), [node], TestContext.Current.CancellationToken);

        var problems = string.Join('\n', health.Problems());
        Assert.Matches($"etcd did not respond in time.*'slipway logs etcd -n {node.Name}'.*--request-timeout", problems);
        Assert.DoesNotMatch("EtcdStatus|context deadline", problems);
    }
}
