using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Tls;
using Slipway.Talos.Wire.Machine;
using static Slipway.Talos.Wire.Machine.ApplyConfigurationRequest.Types;

namespace Slipway.Integration.Tests.Rehearsal.Serving;

/// <summary>A client in another process cannot hold the clock, so the node is down long before a slow one has read its answer.</summary>
public sealed class LastAnswerTests
{
    [Fact]
    public async Task A_client_that_reads_only_after_the_install_gets_the_answer_to_its_config()
    {
        await using var bench = await RehearsalBench.StartAsync("v1.12.6");
        var installed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        bench.Node("cp1").ApiChanged += node => _ = node.Api == NodeApiMode.Cluster && installed.TrySetResult();
        var client = new MachineService.MachineServiceClient(
            bench.Connect("cp1", new MaintenanceTrust(null), null, stream => new SlowReader(stream, installed.Task))
        );

        var answer = await client.ApplyConfigurationAsync(
            RehearsalBench.Apply(bench.ControlPlaneConfig("cp1"), Mode.Auto),
            RehearsalBench.Call
        );

        Assert.Equal(Mode.Reboot, Assert.Single(answer.Messages).Mode);
    }

    [Theory]
    // Trailers, data with and without a payload, and a reset.
    [InlineData("000002 01 05 00000003 aaaa")]
    [InlineData("000001 00 01 00000003 aa")]
    [InlineData("000000 00 01 00000003")]
    [InlineData("000004 03 00 00000003 00000002")]
    public async Task An_answer_is_sent_with_the_last_byte_of_the_frame_that_ends_its_stream(string last)
    {
        // Acknowledged settings, this answer's headers, the end of another answer, and data that looks like an end.
        const string Before =
            "000000 04 01 00000000 000001 01 04 00000003 88 000000 00 01 00000001 000009 00 00 00000003 000000000100000003";
        var bytes = Convert.FromHexString(string.Concat((Before + last).Split(' ')));
        for (var size = 1; size <= bytes.Length; size++)
        {
            await using var answers = new ResponseTrackingStream(Stream.Null);
            var sent = answers.WhenSentAsync(streamId: 3);
            foreach (var piece in bytes.Chunk(size))
            {
                Assert.False(sent.IsCompleted);
                await answers.WriteAsync(piece, TestContext.Current.CancellationToken);
            }

            Assert.True(sent.IsCompleted);
        }
    }

    /// <summary>Reads in small pieces, so that the client acknowledges the node's settings before it has the whole answer.</summary>
    private sealed class SlowReader(Stream inner, Task awake) : ConnectionStream
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await awake.WaitAsync(cancellationToken);
            await Task.Delay(10, cancellationToken);
            return await inner.ReadAsync(buffer[..Math.Min(buffer.Length, 16)], cancellationToken);
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            inner.WriteAsync(buffer, cancellationToken);

        public override void Flush() { }

        protected override void Dispose(bool disposing)
        {
            inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
