namespace Slipway.Rehearsal.Nodes;

/// <summary>Lines that Talos and its installer write to the kernel's log during a boot. Guarded by the world's lock.</summary>
internal sealed class KernelLogState(VirtualClock clock)
{
    private readonly List<string> _past = [];
    private readonly Audience<string> _audience = new(clock);

    public IReadOnlyList<string> Past => _past;

    public void Write(string text)
    {
        var line = $"user: warning: [{clock.GetUtcNow():yyyy-MM-ddTHH:mm:ss.fffffffZ}]: [talos] {text}\n";
        _past.Add(line);
        _audience.Notify(line);
    }

    public Listener<string> Listen() => _audience.Listen();

    /// <summary>A boot forgets. Its listeners end with their connections.</summary>
    public void Clear() => _past.Clear();
}
