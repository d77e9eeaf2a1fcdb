using Slipway.Agent.Configuration;
using Slipway.Agent.Files;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Running;

/// <summary>
/// The configuration in force. The file is compared by content each round, since a file watcher does not notice a new bind mount. With an
/// invalid file the last valid configuration stays in force; at the start that is the one that an earlier agent kept. When the file
/// disappears nothing changes; at the start a missing or empty file means mode off.
/// </summary>
internal sealed class ConfigWatch(string path, KeptConfig kept, TimeProvider time)
{
    private const int MaxFindings = 50;

    private static readonly byte[] s_off = [.. """{"mode": "off"}"""u8];

    private byte[]? _seen;
    private byte[]? _unkept;

    /// <summary>Message about what replaces a file that was invalid at the start; null otherwise.</summary>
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

    /// <summary>Why the configuration in force will not be there for a later start with a bad file; null when it will.</summary>
    public string? KeepProblem { get; private set; }

    /// <summary>True when another configuration is in force now; always true at the first call.</summary>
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
        // When its document is removed, Talos restarts the service with the empty mount point. Later, an empty file is being rewritten.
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
    /// Keeps a new configuration for later starts. Waits for the disk, so it runs after everything that the configuration asked for.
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

    /// <summary>Mode off is kept too, or a bad file would later bring back the drops from before it.</summary>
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
