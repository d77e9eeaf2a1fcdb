using System.Runtime.CompilerServices;

namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Keeps what was derived from a few recently read texts. It finds the same string object only, not an equal one. The values contain
/// secrets, so an entry lives no longer than its text.
/// </summary>
internal sealed class TextCache<T>
    where T : class
{
    private const int MaxEntries = 64;

    private const int MaxTextLength = 32 * 1024;

    private readonly ConditionalWeakTable<string, object> _entries = [];

    private int _added;

    public T? Find(string text) => _entries.TryGetValue(text, out var value) ? (T)value : null;

    public void Add(string text, T value)
    {
        if (text.Length > MaxTextLength)
        {
            return;
        }

        if (Interlocked.Increment(ref _added) % MaxEntries == 0)
        {
            _entries.Clear();
        }

        _entries.AddOrUpdate(text, value);
    }
}
