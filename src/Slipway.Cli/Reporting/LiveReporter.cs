using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Spectre.Console;

namespace Slipway.Cli.Reporting;

/// <summary>
/// Live view of a run that updates in place. Needs a terminal with cursor movement; otherwise Spectre prints the whole table at each
/// refresh.
/// </summary>
internal sealed class LiveReporter : IReporter, IAsyncDisposable
{
    private static readonly TimeSpan Frame = TimeSpan.FromMilliseconds(120);

    private readonly Lock _lock = new();
    private readonly RunProgress _state = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IAnsiConsole _console;
    private readonly TimeProvider _time;
    private readonly Task _drawing;

    public LiveReporter(IAnsiConsole console, TimeProvider time)
    {
        _console = console;
        _time = time;
        _drawing = Task.Run(DrawAsync, CancellationToken.None);
    }

    public void Report(RunEvent runEvent)
    {
        lock (_lock)
        {
            _state.Apply(runEvent);
        }
    }

    /// <summary>Draws the last state and closes the view. A second call does nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_drawing.IsCompleted)
        {
            return;
        }

        await _stop.CancelAsync();
        await _drawing;
        _stop.Dispose();
    }

    private async Task DrawAsync()
    {
        await _console
            .Live(Drawn())
            // The live view stays as high as it ever was: its last state is printed anew.
            .AutoClear(true)
            .Overflow(VerticalOverflow.Crop)
            .StartAsync(async live =>
            {
                using var timer = new PeriodicTimer(Frame, _time);
                try
                {
                    while (await timer.WaitForNextTickAsync(_stop.Token))
                    {
                        live.UpdateTarget(Drawn());
                    }
                }
                catch (OperationCanceledException) when (_stop.IsCancellationRequested)
                {
                    // The run is over.
                }
            });
        _console.Write(Drawn());
    }

    private Spectre.Console.Rendering.IRenderable Drawn()
    {
        lock (_lock)
        {
            return RunView.Draw(_state, _time.GetUtcNow(), _console.Profile.Height);
        }
    }
}
