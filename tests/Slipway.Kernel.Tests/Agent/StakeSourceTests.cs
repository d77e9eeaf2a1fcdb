using System.Text;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>An agent that enforces and its stake source: whatever the source does, nobody loses by it.</summary>
public sealed class StakeSourceTests : IDisposable
{
    private const string Local = "127.0.0.1:8899";
    private const string Stakeholder = "10.77.0.20";
    private const int Packets = 600;

    /// <summary>The stakeholders' addresses are the wire's.</summary>
    private static readonly SolanaCluster s_cluster = new("10.77.0");

    /// <summary>What a source may do once it was good. How each is told of is in RpcStakeSourceTests, with more of them.</summary>
    private static readonly (string Name, Action<SolanaRpc> Change)[] s_answers =
    [
        // Until the client gives up.
        ("silent", rpc => rpc.Instead = stream => stream.ReadByte()),
        ("empty", rpc => rpc.Instead = stream => SolanaRpc.Answer(stream, "")),
        ("half", rpc => rpc.Cluster = s_cluster with { Located = 20 }),
        ("another cluster's", rpc => rpc.Cluster = new SolanaCluster("45.0.0", Validators: 200)),
        ("a few with all the stake", rpc => rpc.Cluster = new SolanaCluster("45.0.0", Validators: 3) { Stake = 400_000_000_000_000_000 }),
    ];

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public StakeSourceTests() => _home = new AgentHome(_wire.Node);

    [Fact]
    public void A_source_that_turns_bad_takes_no_stake_away_and_ends_the_payload_checks_if_it_gives_no_answer()
    {
        Configure($"http://{Local}", "\"refreshSeconds\": 1, \"timeoutSeconds\": 1");
        using var rpc = new SolanaRpc(_wire.Node, Local, s_cluster);
        using var agent = _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        using var gossip = new UdpInbox(_wire, 8001, Stakeholder);
        foreach (var (answer, change) in s_answers)
        {
            _home.Until(status => status.Stake is { ShredVersion: SolanaCluster.ShredVersion, LastError: null });
            var before = Dropped(_home.Status()!);
            gossip.Send(50, bytes: 2);
            _home.Until(status => Dropped(status) == before + 50);

            change(rpc);
            if (rpc.Instead is null)
            {
                // The validator's own entry is right although its stakes are not.
                var status = _home.Until(status => status.Stake is { LastError: not null });
                Assert.Equal(SolanaCluster.ShredVersion, status.Stake!.ShredVersion);
            }
            else
            {
                _home.Until(status => status.Stake is { ShredVersion: 0, LastError: not null });
                gossip.Send(Packets, bytes: 2);
                var received = gossip.Receive(Packets);
                Assert.True(received == Packets, $"{answer}: {received} of {Packets} came");
            }

            Assert.Equal((FilterMode.Enforce, 40), (_home.Status()!.Mode, _home.Status()!.Stake!.Staked));
            (rpc.Instead, rpc.Cluster) = (null, s_cluster);
        }
    }

    [Fact]
    public void An_agent_that_starts_while_its_validator_is_down_knows_the_stakeholders_and_nothing_of_ports()
    {
        Configure($"http://{Local}", "\"refreshSeconds\": 1");
        using (var rpc = new SolanaRpc(_wire.Node, Local, s_cluster))
        {
            using var first = _home.StartUntil(status => status.Stake is { ShredVersion: SolanaCluster.ShredVersion });
            first.Kill();
        }

        using var agent = _home.StartUntil(status =>
            AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { Staked: 40, Failures: > 0 }
        );
        using var gossip = new UdpInbox(_wire, 8001, Stakeholder);
        gossip.Send(Packets, bytes: 2);

        Assert.Equal(Packets, gossip.Receive(Packets));
        // A validator that does not run is no fault of the filter's.
        Assert.Empty(_home.Status()!.Problems);
    }

    [Theory]
    [InlineData("10.77.0.2", false, true, "")]
    [InlineData(
        "10.77.0.3",
        false,
        true,
        "no trusted connection: The remote certificate is invalid according to the validation procedure: RemoteCertificateNameMismatch"
    )]
    [InlineData(
        "10.77.0.2",
        true,
        true,
        "no trusted connection: The remote certificate is invalid because of errors in the certificate chain: NotTimeValid"
    )]
    [InlineData(
        "10.77.0.2",
        false,
        false,
        "no trusted connection: The remote certificate is invalid because of errors in the certificate chain: "
    )]
    public void An_RPC_elsewhere_is_asked_by_https_and_believed_by_its_certificate(string host, bool expired, bool known, string problem)
    {
        using var authority = new Certificates();
        using var certificate = authority.Issue(host, expired);
        File.WriteAllText(_home.PathOf("authorities.pem"), known ? authority.Pem : "");
        Configure("https://10.77.0.2:8443/a-customers-key", "\"refreshSeconds\": 60");
        using var rpc = new SolanaRpc(_wire.World, "10.77.0.2:8443", s_cluster, certificate);
        using var agent = _home.Start("env", $"SSL_CERT_FILE={_home.PathOf("authorities.pem")}", "SSL_CERT_DIR=/nowhere");

        var status = _home.Until(status => status.Stake is { } stake && stake.Refreshes + stake.Failures > 0);

        Assert.Equal(problem.Length == 0 ? 40 : 0, status.Stake!.Staked);
        Assert.StartsWith(
            problem.Length == 0 ? "" : $"https://10.77.0.2:8443: getVoteAccounts: {problem}",
            status.Stake.LastError ?? "",
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("customer", Encoding.UTF8.GetString(StatusJson.Write(status)) + agent.Said, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_stake_source_a_validators_traffic_passes_and_a_ban_holds()
    {
        _home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "banned": ["{{GuardedTraffic.Banned}}"], "stake": null
            """
        );
        using var agent = _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        using var banned = new UdpInbox(_wire, 8001, GuardedTraffic.Banned);
        using var validator = new UdpInbox(_wire, 8002, Stakeholder);
        banned.Send(100);
        validator.Send(Packets);

        Assert.Equal(Packets, validator.Receive(Packets));
        var status = _home.Until(status => RestartTests.Counted(status, Reason.Banned) == 100);
        Assert.Equal((FilterMode.Enforce, 100, 0), (status.Mode, Dropped(status), banned.Waiting));
        Assert.Empty(status.Problems);
    }

    [Fact]
    public void Mode_guard_keeps_the_roles_of_a_silent_validator_until_they_drop_packets_of_peers()
    {
        _home.Configure(
            $$"""
            "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": {"rpc": "http://{{Local}}", "refreshSeconds": 1}
            """
        );
        using var rpc = new SolanaRpc(_wire.Node, Local, s_cluster);
        using var agent = _home.StartUntil(status => status.Stake is { ShredVersion: SolanaCluster.ShredVersion });
        rpc.Instead = stream => SolanaRpc.Answer(stream, "");
        _home.Until(status => status.Stake is { ShredVersion: 0 });
        using (var stranger = new UdpInbox(_wire, 8001, "10.77.0.200"))
        {
            _home.UntilSeen(() => SendOtherPayloads(stranger, status => Dropped(status) > 0));
            var later = DateTimeOffset.UtcNow.AddSeconds(3);
            _home.UntilSeen(() => SendOtherPayloads(stranger, status => status.WrittenAt > later));
            Assert.DoesNotContain(_home.Status()!.Counters, cell => cell.Role == PortRole.Guarded);
        }

        using var peer = new UdpInbox(_wire, 8001, Stakeholder);
        _home.UntilSeen(() => SendOtherPayloads(peer, status => status.Counters.Any(cell => cell.Role == PortRole.Guarded)));

        bool SendOtherPayloads(UdpInbox sender, Func<AgentStatus, bool> holds)
        {
            sender.Send(5000, bytes: 2);
            return holds(_home.Status()!);
        }
    }

    [Fact]
    public void A_broken_answer_of_the_validator_is_reported_by_default()
    {
        _home.Configure($$""" "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": null """);
        using var rpc = new SolanaRpc(_wire.Node, Local, s_cluster) { Answers = _ => "<html>" };
        using var agent = _home.Start();

        var status = _home.Until(status => status.Stake is not null);

        Assert.Contains("not the JSON of a Solana RPC", status.Stake!.LastError, StringComparison.Ordinal);
    }

    [Fact]
    public void A_validator_that_reports_only_its_ports_is_no_stake_source()
    {
        _home.Configure($$""" "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": null """);
        using var rpc = new SolanaRpc(_wire.Node, Local, s_cluster);
        rpc.Answers = request =>
            request.Contains("getVoteAccounts", StringComparison.Ordinal)
                ? """{"error": {"message": "Method not found"}}"""
                : s_cluster.Answer(request);
        using var agent = _home.Start();
        using var gossip = new UdpInbox(_wire, 8001, Stakeholder);

        var status = _home.Until(status =>
        {
            gossip.Send(1);
            return status.Counters.Any(cell => cell.Role == PortRole.Gossip);
        });

        Assert.True(status is { Stake: null, Problems: [] });
    }

    [Fact]
    public void A_validator_whose_RPC_refuses_is_no_stake_source_unless_the_configuration_names_it()
    {
        _home.Configure($$""" "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": null """);
        using var rpc = new SolanaRpc(_wire.Node, Local, s_cluster);
        var refusals = 0;
        rpc.Instead = stream =>
        {
            SolanaRpc.Answer(stream, """{"error": {"message": "Method not found"}}""");
            Interlocked.Increment(ref refusals);
        };
        using var agent = _home.Start();
        _home.UntilSeen(() => refusals >= 2);
        var later = DateTimeOffset.UtcNow.AddSeconds(2);

        Assert.True(_home.Until(status => status.WrittenAt > later) is { Stake: null, Problems: [] });
    }

    public void Dispose()
    {
        _home.Dispose();
        _wire.Dispose();
    }

    private static long Dropped(AgentStatus status) =>
        status.Counters.Where(cell => cell.Verdict is Verdict.Drop or Verdict.Quarantine).Sum(cell => (long)cell.Packets);

    private void Configure(string rpc, string more) =>
        _home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": {"rpc": "{{rpc}}", {{more}} }
            """
        );
}
