using System.Runtime.InteropServices;

namespace Slipway.Cli;

/// <summary>
/// Handles Ctrl-C, SIGTERM and SIGHUP, which a lost SSH session sends. The first signal asks the command to stop. A second one, or a
/// timeout, ends the process at once; that is safe, because a run can be killed at any point.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop;
    private readonly TimeSpan _timeout;
    private readonly List<PosixSignalRegistration> _registrations;
    private Timer? _deadline;
    private int _count;

    public StopSignals(TimeSpan timeout, CancellationToken cancellationToken)
    {
        _timeout = timeout;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop),
        ];
    }

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Token => _stop.Token;

    public void Dispose()
    {
        // After a stop signal, keep the handlers until the process exits. Otherwise the next signal would kill it with a different exit
        // code.
        if (Volatile.Read(ref _count) == 0)
        {
            _registrations.ForEach(registration => registration.Dispose());
        }

        _deadline?.Dispose();
        _stop.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        // A daemon handles SIGHUP as a reload request. Its handler was registered later, so it has already run.
        if (signal is { Signal: PosixSignal.SIGHUP, Cancel: true })
        {
            return;
        }

        signal.Cancel = true;
        if (Interlocked.Increment(ref _count) > 1)
        {
            Environment.Exit(ExitCodes.Interrupted);
        }

        _deadline = new Timer(_ => Environment.Exit(ExitCodes.Interrupted), null, _timeout, Timeout.InfiniteTimeSpan);
        // Cancel on another thread: callbacks of the token would block the thread that handles the next signal.
        _ = _stop.CancelAsync();
    }
}
