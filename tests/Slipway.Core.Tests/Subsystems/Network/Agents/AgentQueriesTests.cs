using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Ports;

namespace Slipway.Core.Tests.Subsystems.Network.Agents;

public sealed class AgentQueriesTests
{
    /// <summary>As iptables-nft-save tells of rules in the older tables: on standard error alone.</summary>
    [Fact]
    public async Task Rules_in_the_older_tables_are_asked_for_when_a_warning_names_them()
    {
        var agent = new AgentQueries(new LegacyTables(), new ClusterPod("kube-system", "cilium-1", "w1", "", true), null);

        var answers = await EvidenceGatherer.AskAllAsync(
            agent,
            new NodeAnswers { Node = "w1" },
            null,
            TestContext.Current.CancellationToken
        );

        Assert.Contains(answers.Iptables.Value!, rule => rule.Target == "MASQUERADE");
    }

    private sealed class LegacyTables : IPods
    {
        public Task<CommandResult> ExecAsync(
            ClusterPod pod,
            string container,
            IReadOnlyList<string> command,
            ReadOnlyMemory<byte> input,
            TimeSpan deadline,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(
                command[0] switch
                {
                    "iptables-save" => new CommandResult(
                        0,
                        "*filter\n:INPUT ACCEPT [0:0]\nCOMMIT\n",
                        "# Warning: iptables-legacy tables present, use iptables-legacy-save to see them\n"
                    ),
                    "iptables-legacy-save" => new CommandResult(
                        0,
                        "*nat\n:POSTROUTING ACCEPT [0:0]\n-A POSTROUTING -j MASQUERADE\nCOMMIT\n",
                        ""
                    ),
                    _ => new CommandResult(1, "", "not here"),
                }
            );

        public Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<ClusterPod>>([]);

        public Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken) =>
            Task.FromResult("");

        public Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken) =>
            Task.FromResult("");
    }
}
