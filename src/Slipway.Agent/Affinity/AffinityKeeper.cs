using System.Text.Json;
using Slipway.Agent.Files;
using Slipway.Xdp.Interop;

namespace Slipway.Agent.Affinity;

/// <summary>
/// Writes interrupt and queue affinity settings, and restores the original values on request. The originals are saved before the first
/// write, so they survive if the agent is killed.
/// </summary>
internal sealed class AffinityKeeper(string originalsFile)
{
    private const int LongestValue = 4096;

    /// <summary>
    /// The value read back from each file after its last write. It can differ from the written value, because the kernel reformats a mask
    /// and may round it.
    /// </summary>
    private readonly Dictionary<SysfsWrite, string?> _shown = [];

    /// <summary>Writes the settings that are new, failed to apply, or were changed by another process since the last call.</summary>
    public IReadOnlyList<SysfsOutcome> Keep(IReadOnlyList<SysfsWrite> settings)
    {
        // An interrupt's file does not exist until the driver requests the interrupt.
        var due = settings
            .Where(setting => File.Exists(setting.Path) && ReadCurrent(setting.Path) != _shown.GetValueOrDefault(setting))
            .ToList();
        var outcomes = due.Count > 0 ? Apply(due) : [];
        foreach (var (setting, outcome) in due.Zip(outcomes).Where(pair => !pair.Second.IsFault))
        {
            _shown[setting] = outcome.After;
        }

        return outcomes;
    }

    public IReadOnlyList<SysfsOutcome> Apply(IReadOnlyList<SysfsWrite> settings)
    {
        var originals = ReadOriginals();
        var news = settings
            .Where(setting => !originals.ContainsKey(setting.Path))
            .Select(setting => (setting.Path, Value: ReadCurrent(setting.Path)))
            .Where(entry => entry.Value is not null)
            .ToList();
        if (news.Count > 0)
        {
            foreach (var (path, value) in news)
            {
                originals[path] = value!;
            }

            SaveOriginals(originals);
        }

        return [.. settings.Select(Set)];
    }

    /// <summary>Restores every original value. Those that cannot be written stay saved for the next attempt.</summary>
    public IReadOnlyList<SysfsOutcome> Undo()
    {
        var originals = ReadOriginals();
        var outcomes = originals.Select(entry => Set(new SysfsWrite(entry.Key, entry.Value))).ToList();
        var left = outcomes
            .Where(outcome => outcome.Problem is not null && File.Exists(outcome.Path))
            .ToDictionary(outcome => outcome.Path, outcome => originals[outcome.Path]);
        if (left.Count > 0)
        {
            SaveOriginals(left);
        }
        else if (originals.Count > 0)
        {
            File.Delete(originalsFile);
        }

        return outcomes;
    }

    private static SysfsOutcome Set(SysfsWrite setting)
    {
        var before = ReadCurrent(setting.Path);
        if (before == setting.Value)
        {
            return new SysfsOutcome(setting.Path, before, before, null);
        }

        try
        {
            using (var file = new FileStream(setting.Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0))
            {
                file.Write(System.Text.Encoding.ASCII.GetBytes(setting.Value));
                if (
                    file is { CanSeek: true }
                    && !setting.Path.StartsWith("/proc/", StringComparison.Ordinal)
                    && !setting.Path.StartsWith("/sys/", StringComparison.Ordinal)
                )
                {
                    file.SetLength(setting.Value.Length);
                }
            }

            return new SysfsOutcome(setting.Path, before, ReadCurrent(setting.Path), null);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // When irq_can_set_affinity_usr rejects the write, the error is EPERM (EIO in older kernels).
            var isManaged = (problem.InnerException ?? problem).HResult is Errno.NotPermitted or Errno.InputOutput;
            return new SysfsOutcome(setting.Path, before, ReadCurrent(setting.Path), problem.Message) { IsManaged = isManaged };
        }
    }

    private static string? ReadCurrent(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            Span<byte> buffer = stackalloc byte[LongestValue];
            return System.Text.Encoding.ASCII.GetString(buffer[..RandomAccess.Read(file, buffer, 0)]).Trim();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private Dictionary<string, string> ReadOriginals()
    {
        try
        {
            var originals = JsonSerializer.Deserialize(File.ReadAllBytes(originalsFile), AgentJson.Default.DictionaryStringString) ?? [];
            var isDamaged = originals.Any(entry =>
                entry.Value is null || entry.Key.Length == 0 || entry.Key.Contains('\0', StringComparison.Ordinal)
            );
            return isDamaged ? [] : originals;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    private void SaveOriginals(Dictionary<string, string> originals) =>
        AtomicFile.Write(originalsFile, file => JsonSerializer.Serialize(file, originals, AgentJson.Default.DictionaryStringString));
}

/// <param name="Before">The value before the write; null when it could not be read.</param>
/// <param name="After">The value read back after the write. The kernel may round or ignore the written value.</param>
/// <param name="Problem">The kernel's error; null when the write succeeded.</param>
internal sealed record SysfsOutcome(string Path, string? Before, string? After, string? Problem)
{
    /// <summary>
    /// True for a kernel-managed interrupt, whose affinity user space cannot change. Use the kernel argument isolcpus=managed_irq for such
    /// interrupts.
    /// </summary>
    public bool IsManaged { get; init; }

    public bool IsFault => Problem is not null && !IsManaged;

    public string Text => Problem is null ? $"{Path}: {Before ?? "?"} -> {After ?? "?"}" : $"{Path}: {Problem} (still {After ?? "?"})";
}
