namespace Slipway.Rehearsal.Nodes;

/// <summary>Lines that Talos and its installer write to the kernel log during a boot. Guarded by the simulation lock.</summary>
internal sealed class KernelLogState(VirtualClock clock)
{
    private readonly List<string> _past = [];
    private readonly ListenerSet<string> _audience = new(clock);

    public IReadOnlyList<string> Past => _past;

    public void Write(string text)
    {
        var line = $"user: warning: [{clock.GetUtcNow():yyyy-MM-ddTHH:mm:ss.fffffffZ}]: [talos] {text}\n";
        _past.Add(line);
        _audience.Notify(line);
    }

    public Listener<string> Listen() => _audience.Listen();

    /// <summary>Clears the log for a new boot. Listeners are left open and end when their connections close.</summary>
    public void Clear() => _past.Clear();
}
