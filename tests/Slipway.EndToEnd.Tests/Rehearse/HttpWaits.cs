using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

internal static class HttpWaits
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Polls a path until the response meets the condition. The server may still be starting.</summary>
    public static async Task UntilAsync(this HttpClient http, string path, Func<string, bool> holds)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(SlipwayProcess.Patience);
        var last = "";
        while (!holds(last))
        {
            Assert.False(patience.IsCancellationRequested, $"/{path} still says: {last}");
            try
            {
                using var answer = await http.GetAsync(path, Cancel);
                last = await answer.Content.ReadAsStringAsync(Cancel);
            }
            catch (HttpRequestException error)
            {
                last = error.Message;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), Cancel);
        }
    }
}
