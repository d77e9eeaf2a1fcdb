using Grpc.Core;
using Slipway.Talos.Api;

namespace Slipway.Integration.Tests.Talos.Api;

public sealed class UploadTests
{
    [Fact]
    public async Task An_early_answer_ends_an_upload_whose_write_never_returns()
    {
        using var call = new AsyncClientStreamingCall<string, string>(
            new StuckWriter(),
            Task.FromResult("refused"),
            null!,
            null!,
            null!,
            () => { }
        );

        var sending = call.TrySendAsync("chunk", TestContext.Current.CancellationToken);

        Assert.True(sending.IsCompleted);
        Assert.False(await sending);
    }

    private sealed class StuckWriter : IClientStreamWriter<string>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task CompleteAsync() => Task.CompletedTask;

        public Task WriteAsync(string message) => new TaskCompletionSource().Task;

        public Task WriteAsync(string message, CancellationToken cancellationToken) => new TaskCompletionSource().Task;
    }
}
