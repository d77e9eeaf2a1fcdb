using System.Diagnostics;
using System.Text;
using Slipway.Core.Validators;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rpc;

public sealed class ValidatorAnswersTests
{
    private const string Key = "7Np41oeYqPefeNQEHSv1UDhYrehxin3NStELsSKCT4K2";

    [Theory]
    [InlineData("current", 100L)]
    [InlineData("delinquent", 100L)]
    [InlineData("nowhere", null)]
    public void The_last_vote_is_compared_with_that_of_most_others(string list, long? lag)
    {
        var own = $$"""{"nodePubkey":"{{Key}}","lastVote":327}""";
        var others = """{"nodePubkey":"a","lastVote":427},{"nodePubkey":"b","lastVote":9999},{"nodePubkey":"c","lastVote":426}""";
        var (current, delinquent) = (list == "current" ? $"{own},{others}" : others, list == "delinquent" ? own : "");

        Assert.Equal(
            new VoteRecord(lag, lag is null ? null : list == "delinquent"),
            ValidatorAnswers.Votes($$$"""{"result":{"current":[{{{current}}}],"delinquent":[{{{delinquent}}}]}}""", Key)
        );
    }

    [Fact]
    public void What_an_RPC_says_is_read()
    {
        Assert.Equal(Key, ValidatorAnswers.Identity($$"""{"jsonrpc":"2.0","result":{"identity":"{{Key}}"},"id":1}"""));
        Assert.Equal(new NodeHealth("ok", null), ValidatorAnswers.Health("""{"jsonrpc":"2.0","result":"ok","id":1}"""));
        Assert.Equal(
            new NodeHealth("Node is behind by 42 slots", null),
            ValidatorAnswers.Health("""{"jsonrpc":"2.0","error":{"code":-32005,"message":"Node is behind by 42 slots","data":{}},"id":1}""")
        );
        Assert.Equal(
            new EpochPosition(2790, 8192, 163_808),
            ValidatorAnswers.Epoch("""{"result":{"absoluteSlot":166598,"epoch":27,"slotIndex":2790,"slotsInEpoch":8192}}""")
        );
        Assert.Equal([4, 5, 6, 7], ValidatorAnswers.LeaderSlots($$$"""{"result":{"{{{Key}}}":[4,5,6,7]}}""", Key)!);
        Assert.Empty(ValidatorAnswers.LeaderSlots("""{"result":{}}""", Key)!);
        Assert.Empty(ValidatorAnswers.LeaderSlots("""{"error":{"code":-32022,"message":"Leader schedule: identity not found"}}""", Key)!);
        Assert.Null(ValidatorAnswers.LeaderSlots("""{"error":{"code":-32602,"message":"Invalid params"}}""", Key));
        Assert.Equal(
            new StakeBalance(10, 100),
            ValidatorAnswers.Stake("""{"result":{"current":[{"activatedStake":90}],"delinquent":[{"activatedStake":10}]}}""")
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[[[[")]
    [InlineData("""{"result":null}""")]
    [InlineData("""{"result":{"identity":"a\",\"x","slotIndex":-1,"slotsInEpoch":0}}""")]
    [InlineData("""{"result":{"identity":7,"slotIndex":9,"slotsInEpoch":9,"current":[{"activatedStake":-5}]}}""")]
    public void Nonsense_is_no_answer(string body)
    {
        Assert.Null(ValidatorAnswers.Identity(body));
        Assert.Null(ValidatorAnswers.Epoch(body));
        Assert.Null(ValidatorAnswers.Stake(body));
    }

    [Fact]
    public void Sockets_of_a_validator_are_found_among_others()
    {
        const string Table = """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
              1: 00000000:1F41 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 1 2 0000000000000000 0
            """;
        Assert.True(ValidatorAnswers.HasSocket(Table, 8000, 8002));
        Assert.False(ValidatorAnswers.HasSocket(Table, 8002, 8010));
    }

    /// <summary>The very command that runs beside a validator, against a web server of this machine.</summary>
    [Fact]
    public async Task The_question_is_asked_with_nothing_but_bash()
    {
        string? asked = null;
        await using var server = new LoopbackServer(async call =>
        {
            asked = await new StreamReader(call.Request.InputStream).ReadToEndAsync();
            await call.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes($$$"""{"result":{"identity":"{{{Key}}}"}}"""));
        });

        var answer = await RunAsync(server.Address.Port);

        Assert.Equal("""{"jsonrpc":"2.0","id":1,"method":"getIdentity","params":[]}""", asked);
        Assert.Equal(Key, ValidatorAnswers.Identity(ValidatorAnswers.Body(answer.Output)!));
    }

    [Fact]
    public async Task Where_nobody_listens_the_command_fails_at_once()
    {
        await using var server = new LoopbackServer(_ => Task.CompletedTask);
        await server.DisposeAsync();

        Assert.NotEqual(0, (await RunAsync(server.Address.Port)).ExitCode);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(int port)
    {
        var command = RpcQuestion.Command(port, 10, new RpcQuestion("getIdentity", "[]"));
        var run = await Process.RunAndCaptureTextAsync(command[0], command.Skip(1), TestContext.Current.CancellationToken);
        return (run.ExitStatus.ExitCode, run.StandardOutput);
    }
}
