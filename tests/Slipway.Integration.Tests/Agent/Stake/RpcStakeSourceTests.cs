using System.Net;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;
using Slipway.Testing.Clusters;
using Slipway.Xdp;

namespace Slipway.Integration.Tests.Agent.Stake;

public sealed class RpcStakeSourceTests
{
    private const ulong Sol = 1_000_000_000;

    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 11, 23, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task Stake_is_joined_to_addresses_by_identity_and_sums_up_where_several_share_one()
    {
        await using var rpc = FakeRpc.Create(
            Answers.Votes((1, 5 * Sol), (2, 7 * Sol), (1, 1 * Sol), (3, Sol / 2), (9, 1 * Sol)),
            Answers.Nodes(
                (1, "192.0.2.1:8001"),
                (2, "192.0.2.1:8011"),
                (3, "192.0.2.3:8001"),
                (4, "192.0.2.4:8001"),
                (5, null),
                (6, "[2001:db8::6]:8001")
            )
        );

        var table = await ReadAsync(rpc);

        Assert.Equal(13 * Sol, LamportsAt(table, "192.0.2.1"));
        Assert.Equal(0ul, LamportsAt(table, "192.0.2.3"));
        Assert.Equal(0ul, LamportsAt(table, "192.0.2.4"));
        Assert.Equal(0ul, LamportsAt(table, "2001:db8::6"));
        Assert.Equal((4, 1, 0), (table.Stakes.Count, table.Staked, table.Odd));
        Assert.Equal(time.GetUtcNow(), table.TakenAt);
    }

    [Fact]
    public async Task The_request_is_plain_http_with_one_call()
    {
        await using var rpc = FakeRpc.Create(Answers.Votes((1, Sol)), Answers.Nodes((1, "192.0.2.1:8001")));

        await ReadAsync(rpc);

        Assert.Equal(2, rpc.Requests.Count);
        Assert.StartsWith($"POST /key HTTP/1.1\r\nHost: {rpc.Address}\r\n", rpc.Requests[0], StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\n{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"getVoteAccounts\"}", rpc.Requests[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_list_of_nodes_gives_the_stakes_and_the_contact_even_if_the_stakes_are_refused(bool hasVotes)
    {
        var votes = hasVotes ? Answers.Votes((1, Sol)) : """{"error": {"message": "Method not found"}}""";
        await using var rpc = FakeRpc.Create(votes, Answers.Nodes((1, "192.0.2.1:8001")), identity: 1);
        var contacts = new ContactKeeper(time);

        var error = await Record.ExceptionAsync(() => Source(rpc.Address, contacts).ReadAsync(TestContext.Current.CancellationToken));

        Assert.Equal(hasVotes, error is null);
        Assert.Contains(contacts.Current!.Ports, port => port is { Port: 8001, Role: PortRole.Gossip });
        Assert.Single(rpc.Requests, request => request.Contains("getClusterNodes", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_validator_that_names_no_identity_still_gives_the_stakes()
    {
        await using var rpc = new FakeRpc(
            (method, stream, token) =>
                FakeRpc.PlainAsync(
                    stream,
                    method == "getVoteAccounts" ? Answers.Votes((1, Sol)) : Answers.Nodes((1, "192.0.2.1:8001")),
                    token
                )
        )
        {
            Identity = "\"",
        };
        var contacts = new ContactKeeper(time);

        var table = await Source(rpc.Address, contacts).ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, table.Staked);
        Assert.Null(contacts.Current);
    }

    [Fact]
    public async Task The_nodes_own_contact_gives_ports_and_shred_version()
    {
        var own = $$"""
            {"result":[{"pubkey":"{{Answers.Key(
                1
            )}}","gossip":"192.0.2.1:8001","tvu":"192.0.2.1:8002","tpu":null,"tpuQuic":"192.0.2.1:8009","tpuVote":"192.0.2.1:8005",
             "serveRepair":"192.0.2.1:8012","rpc":"192.0.2.1:8899","pubsub":"192.0.2.1:8900","shredVersion":50093}]}
            """;
        await using var rpc = FakeRpc.Create(Answers.Votes((1, Sol)), own, identity: 1);

        var contact = await ReadContactAsync(rpc);

        var node = IPAddress.Parse("192.0.2.1");
        Assert.Equal(50093, contact!.ShredVersion);
        Assert.Equal(
            [
                new LearntPort(node, TransportProtocol.Udp, 8001, PortRole.Gossip),
                new LearntPort(node, TransportProtocol.Udp, 8002, PortRole.Tvu),
                new LearntPort(node, TransportProtocol.Udp, 8009, PortRole.TpuQuic),
                new LearntPort(node, TransportProtocol.Udp, 8005, PortRole.Vote),
                new LearntPort(node, TransportProtocol.Udp, 8012, PortRole.ServeRepair),
                new LearntPort(node, TransportProtocol.Tcp, 8899, PortRole.Rpc),
                new LearntPort(node, TransportProtocol.Tcp, 8900, PortRole.Rpc),
            ],
            contact.Ports
        );
    }

    [Fact]
    public async Task A_port_that_gossip_gives_two_roles_has_none()
    {
        var own = $$"""
            {"result":[{"pubkey":"{{Answers.Key(1)}}","gossip":"192.0.2.1:8001","tvu":"192.0.2.1:8001","tpuVote":"192.0.2.1:8005"}]}
            """;
        await using var rpc = FakeRpc.Create(Answers.Votes((1, Sol)), own, identity: 1);

        Assert.Equal([8005], (await ReadContactAsync(rpc))!.Ports.Select(port => (int)port.Port));
    }

    /// <summary>As that of an RPC that has just started: it knows all votes, and has heard of some nodes.</summary>
    [Fact]
    public async Task Gossip_without_a_quarter_of_the_stake_is_refused()
    {
        await using var rpc = FakeRpc.Create(Answers.Votes((1, 70 * Sol), (2, 30 * Sol)), Answers.Nodes((1, "192.0.2.1:8001")));

        var problem = await Assert.ThrowsAsync<StakeException>(() => ReadAsync(rpc));
        Assert.Equal(
            $"http://{rpc.Address}: only 70 % of the stake has an address in its gossip: has that RPC caught up?",
            problem.Message
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(4096)]
    public async Task Chunks_of_any_size_give_the_same_table(int size)
    {
        var votes = Answers.Votes(Enumerable.Range(1, 60).Select(node => (node, Sol)));
        var nodes = Answers.Nodes(Enumerable.Range(1, 60).Select(node => (node, (string?)$"192.0.2.{node}:8001")));
        await using var rpc = new FakeRpc(
            async (method, stream, token) =>
            {
                var body = Encoding.UTF8.GetBytes(method == "getVoteAccounts" ? votes : nodes);
                await stream.WriteAsync("HTTP/1.1 200 OK\r\ntransfer-encoding: Chunked\r\n\r\n"u8.ToArray(), token);
                foreach (var chunk in body.Chunk(size))
                {
                    await stream.WriteAsync(Encoding.ASCII.GetBytes($"{chunk.Length:x};e=1\r\n"), token);
                    await stream.WriteAsync(chunk, token);
                    await stream.WriteAsync("\r\n"u8.ToArray(), token);
                }

                await stream.WriteAsync("0\r\n\r\n"u8.ToArray(), token);
            }
        );

        Assert.Equal(60, (await ReadAsync(rpc)).Staked);
    }

    [Fact]
    public async Task An_answer_that_ends_with_its_connection_is_read_too()
    {
        await using var rpc = new FakeRpc(
            async (method, stream, token) =>
            {
                var body = method == "getVoteAccounts" ? Answers.Votes((1, Sol)) : Answers.Nodes((1, "192.0.2.1:8001"));
                await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\n\r\n{body}"), token);
            }
        );

        Assert.Equal(1, (await ReadAsync(rpc)).Staked);
    }

    [Fact]
    public async Task Nobody_listening_is_said()
    {
        IPEndPoint gone;
        await using (var rpc = FakeRpc.Create("", ""))
        {
            gone = rpc.Address;
        }

        var problem = await Assert.ThrowsAsync<StakeException>(() => Source(gone).ReadAsync(TestContext.Current.CancellationToken));
        Assert.StartsWith($"http://{gone}: getVoteAccounts: ", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_drips_is_left_at_the_deadline()
    {
        var dripping = new TaskCompletionSource();
        await using var rpc = new FakeRpc(
            async (_, stream, token) =>
            {
                await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"u8.ToArray(), token);
                dripping.SetResult();
                await Task.Delay(Timeout.Infinite, token);
            }
        );

        var reading = Source(rpc.Address).ReadAsync(TestContext.Current.CancellationToken);
        await Task.WhenAny(dripping.Task, reading);
        time.Advance(TimeSpan.FromSeconds(21));

        var problem = await Assert.ThrowsAsync<StakeException>(() => reading);
        Assert.Equal($"http://{rpc.Address}: getVoteAccounts: no whole answer within 20 s", problem.Message);
    }

    [Theory]
    [InlineData("nonsense\r\n\r\n", "Received an invalid status line")]
    [InlineData("", "The response ended prematurely")]
    [InlineData("HTTP/1.1 200 OK\r\n", "The response ended prematurely")]
    [InlineData("HTTP/1.1 429 Too Many Requests\r\n\r\n", "the answer's status is 429")]
    [InlineData(
        "HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\n\r\n",
        "the answer's status is 302 with another address, which is not followed: name that one"
    )]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n{}", "The response ended prematurely")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}x\r\n", "Received an invalid chunk")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", "the answer is not the JSON of a Solana RPC, from line 1, byte 1 on")]
    [InlineData(
        "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{\"a\":",
        "the answer is not the JSON of a Solana RPC, from line 1, byte 6 on"
    )]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}", "the answer has no result")]
    [InlineData(
        "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n{\"error\":{\"code\":-32005,\"message\":\"Node is behind\"}}",
        "it refuses: Node is behind"
    )]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 35\r\n\r\n{\"error\":{\"message\":\"a\\u001bb\\nc\"}}", "it refuses: a b c")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 34\r\n\r\n{\"error\":{\"message\":\"a\\u2028b c\"}}", "it refuses: a b c")]
    [InlineData("a\u001bb\r\n\r\n", "Received an invalid status line: 'a b'")]
    [InlineData("HTTP/1.1 200 OK\r\na\u001bb\r\n\r\n", "Received an invalid header line: 'a b ")]
    public async Task What_a_strange_server_says_becomes_one_clear_sentence(string answer, string message)
    {
        if (answer.Contains("Content-Length: 50", StringComparison.Ordinal))
        {
            answer = answer.Replace(
                "Content-Length: 50",
                $"Content-Length: {answer.Length - answer.IndexOf("\r\n\r\n", StringComparison.Ordinal) - 4}",
                StringComparison.Ordinal
            );
        }

        await using var rpc = new FakeRpc((_, stream, token) => stream.WriteAsync(Encoding.ASCII.GetBytes(answer), token).AsTask());

        var problem = await Assert.ThrowsAsync<StakeException>(() => ReadAsync(rpc));
        Assert.StartsWith($"http://{rpc.Address}: getVoteAccounts: {message}", problem.Message, StringComparison.Ordinal);
    }

    /// <summary>An answer is never held as a whole: it ends where it is found to be wrong.</summary>
    [Theory]
    [InlineData("", " ", "the answer is longer than 16 MiB")]
    [InlineData("", "{},", "the answer lists more than 25000 entries")]
    [InlineData("\"", "a", "the answer has a value of more than 256 KiB")]
    public async Task An_answer_without_end_is_left_after_a_bounded_number_of_bytes(string start, string piece, string message)
    {
        var pieces = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(piece, 100_000)));
        await using var rpc = new FakeRpc(
            async (_, stream, token) =>
            {
                await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\n\r\n{{\"result\":{{\"current\":[{start}"), token);
                while (true)
                {
                    await stream.WriteAsync(pieces, token);
                }
            }
        );

        var problem = await Assert.ThrowsAsync<StakeException>(() => ReadAsync(rpc));
        Assert.EndsWith(message, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_head_and_a_value_and_a_list_without_end_are_refused()
    {
        await using var head = new FakeRpc(
            (_, stream, token) =>
                stream.WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.1 200 OK\r\nA: " + new string('a', 20_000)), token).AsTask()
        );
        Assert.EndsWith(
            "exceeded the set limit of 16384 bytes",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(head))).Message,
            StringComparison.Ordinal
        );

        await using var value = FakeRpc.Create($"{{\"result\": \"{new string('a', 70_000)}\"}}", "");
        Assert.EndsWith(
            "the answer is not the JSON of a Solana RPC, from line 1, byte 70014 on",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(value))).Message,
            StringComparison.Ordinal
        );

        await using var list = FakeRpc.Create(
            $"{{\"result\": {{\"current\": [{string.Join(',', Enumerable.Repeat("{}", 25_001))}]}}}}",
            ""
        );
        Assert.EndsWith(
            "the answer lists more than 25000 entries",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(list))).Message,
            StringComparison.Ordinal
        );

        await using var deep = FakeRpc.Create(new string('[', 100), "");
        Assert.Contains(
            "the answer is not the JSON of a Solana RPC",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(deep))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Lies_in_an_answer_are_passed_over_and_an_answer_of_lies_is_refused()
    {
        var good = Enumerable.Range(10, 30).Select(node => (node, (string?)$"192.0.2.{node}:8001")).ToList();
        await using var some = FakeRpc.Create(
            Answers.Votes(Enumerable.Range(10, 30).Select(node => (node, ulong.MaxValue)).Append((10, ulong.MaxValue))),
            Answers.Nodes([.. good, (1, "127.0.0.1:8001"), (2, "0.0.0.0:0"), (3, "not an address"), (4, "224.0.0.1:1")])
        );
        var table = await ReadAsync(some);
        Assert.Equal((30, 30, 4), (table.Stakes.Count, table.Staked, table.Odd));
        Assert.Equal(ulong.MaxValue, LamportsAt(table, "192.0.2.10"));

        await using var all = FakeRpc.Create(Answers.Votes((1, Sol)), Answers.Nodes((1, "127.0.0.1:8001"), (2, "::1"), (3, "x")));
        Assert.Equal(
            $"http://{all.Address}: 3 of the answer's 4 entries are invalid",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(all))).Message
        );

        await using var none = FakeRpc.Create(Answers.Votes(), Answers.Nodes((1, "192.0.2.1:8001")));
        Assert.Contains(
            "no node in the answer has both stake and an address",
            (await Assert.ThrowsAsync<StakeException>(() => ReadAsync(none))).Message,
            StringComparison.Ordinal
        );
    }

    private static ulong LamportsAt(StakeTable table, string address) =>
        table.Stakes.Single(stake => stake.Address.ToString() == address).Lamports;

    private RpcStakeSource Source(IPEndPoint address, ContactKeeper? contacts = null) =>
        new(new StakeConfig { Rpc = new Uri($"http://{address}/key") }, time, contacts);

    private async Task<OwnContact?> ReadContactAsync(FakeRpc rpc)
    {
        var contacts = new ContactKeeper(time);
        await Source(rpc.Address, contacts).RefreshContactAsync(TestContext.Current.CancellationToken);
        return contacts.Current;
    }

    private Task<StakeTable> ReadAsync(FakeRpc rpc) => Source(rpc.Address).ReadAsync(TestContext.Current.CancellationToken);
}
