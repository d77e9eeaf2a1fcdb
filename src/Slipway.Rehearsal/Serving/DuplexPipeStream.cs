using System.IO.Pipelines;
using Slipway.Talos.Tls;

namespace Slipway.Rehearsal.Serving;

/// <summary>Kestrel's transport as the stream that TLS is put on.</summary>
internal sealed class DuplexPipeStream(IDuplexPipe pipe) : ConnectionStream
{
    private readonly Stream _input = pipe.Input.AsStream(leaveOpen: true);
    private readonly Stream _output = pipe.Output.AsStream(leaveOpen: true);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _input.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        _output.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

    public override void Flush() => throw new NotSupportedException("asynchronous only");
}
