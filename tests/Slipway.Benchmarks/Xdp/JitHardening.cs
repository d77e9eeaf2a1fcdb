using System.Runtime.InteropServices;

namespace Slipway.Benchmarks.Xdp;

/// <summary>
/// Sets net.core.bpf_jit_harden, which applies to every BPF program that this machine loads afterwards. The previous value is restored
/// on disposal, and when a signal ends the process.
/// </summary>
internal sealed class JitHardening : IDisposable
{
    public const string TalosDefault = "2";

    private const string Sysctl = "/proc/sys/net/core/bpf_jit_harden";

    private readonly string _previous;
    private readonly List<PosixSignalRegistration> _signals;

    public JitHardening(string level)
    {
        if (!File.Exists(Sysctl))
        {
            throw new InvalidOperationException($"{Sysctl} does not exist; run the benchmark in the host's network namespace");
        }

        _previous = Level;
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];
        _signals = [.. signals.Select(signal => PosixSignalRegistration.Create(signal, _ => Restore()))];
        File.WriteAllText(Sysctl, level);
    }

    public static string Level => File.ReadAllText(Sysctl).Trim();

    public void Dispose()
    {
        Restore();
        _signals.ForEach(signal => signal.Dispose());
    }

    private void Restore() => File.WriteAllText(Sysctl, _previous);
}
