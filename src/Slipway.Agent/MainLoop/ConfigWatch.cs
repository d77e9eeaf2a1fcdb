using Slipway.Agent.Configuration;
using Slipway.Agent.Files;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>
/// Tracks the active configuration. Compares the file's content in each round, because a file watcher misses a new bind mount. If the file
/// is invalid, the last valid configuration stays active; at startup, that is the copy saved by an earlier agent. Removing the file changes
/// nothing while the agent runs, but at startup a missing or empty file turns the filter off.
/// </summary>
internal sealed class ConfigWatch(string path, FallbackConfig kept, TimeProvider time)
{
    private const int MaxFindings = 50;

    private static readonly byte[] s_off = [.. """{"mode": "off"}"""u8];

    private byte[]? _seen;
    private byte[]? _unkept;

    /// <summary>Describes the fallback configuration if the file was invalid at startup; otherwise null.</summary>
    private string? _instead;

    public AgentConfig Config { get; private set; } = AgentConfig.Default;

    public ConfigStatus Status { get; private set; } =
        new()
        {
            Path = path,
            Generation = 0,
            Missing = true,
            LoadedAt = default,
        };

    /// <summary>Why the active configuration could not be saved as the fallback for later starts, or null if saving did not fail.</summary>
    public string? KeepProblem { get; private set; }

    /// <summary>Rereads the file and returns true if the active configuration changed. The first call always returns true.</summary>
    public bool HasChanged()
    {
        byte[] content;
        try
        {
            content = BoundedFile.Read(path, ConfigText.LargestFile);
        }
        catch (Exception problem) when (problem is FileNotFoundException or DirectoryNotFoundException)
        {
            _seen = null;
            return Status.Generation == 0
                ? BeginWithoutFile()
                : Stay(Status.Missing ? [] : [$"{path}: the file is gone; what was in force stays in force"]);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            _seen = null;
            return Refuse([$"{path}: {problem.Message}"]);
        }

        if (_seen is not null && content.AsSpan().SequenceEqual(_seen))
        {
            return false;
        }

        _seen = content;
        // At startup, an empty file means that the config document was removed: Talos then restarts the service with an empty mount point.
        // Later, it means that the file is being rewritten.
        if (content.Length == 0 && Status.Generation == 0)
        {
            return BeginWithoutFile();
        }

        var result = ConfigReader.Read(content);
        if (result.Config is not { } config)
        {
            return Refuse([.. result.Findings.Take(MaxFindings).Select(finding => finding.In(path))]);
        }

        _unkept = content;
        _instead = null;
        return Begin(config, missing: false, []);
    }

    /// <summary>
    /// Saves a new configuration as the fallback for later starts. This blocks on disk I/O, so call it after applying the configuration.
    /// After a failure, such as a full disk, the next call retries.
    /// </summary>
    public void Keep()
    {
        if (_unkept is { } content)
        {
            KeepProblem = kept.Write(content);
            _unkept = KeepProblem is null ? null : content;
        }
    }

    /// <summary>
    /// Starts with the filter off and saves that as the fallback. Otherwise a later invalid file would restore an older configuration that
    /// drops packets.
    /// </summary>
    private bool BeginWithoutFile()
    {
        _unkept = s_off;
        return Begin(ConfigReader.Read(s_off).Config!, missing: true, []);
    }

    private bool Refuse(IReadOnlyList<string> findings)
    {
        if (Status.Generation > 0)
        {
            return Stay(findings);
        }

        (var config, _instead) = kept.Read();
        return Begin(config ?? AgentConfig.Default, missing: false, findings);
    }

    private bool Begin(AgentConfig config, bool missing, IReadOnlyList<string> findings)
    {
        Config = config;
        Status = new ConfigStatus
        {
            Path = path,
            Generation = Status.Generation + 1,
            Missing = missing,
            LoadedAt = time.GetUtcNow(),
        };
        Stay(findings);
        return true;
    }

    private bool Stay(IReadOnlyList<string> findings)
    {
        Status = Status with { Findings = _instead is null ? findings : [.. findings, _instead] };
        return false;
    }
}
