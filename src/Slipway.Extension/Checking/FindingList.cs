using System.Text;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Extension.Checking;

/// <summary>
/// Collects the findings about one image. Their number is limited, because a malicious archive could cause a million of them.
/// </summary>
internal sealed class FindingList(string image)
{
    private const int Max = 200;

    private readonly List<Diagnostic> _all = [];

    public IReadOnlyList<Diagnostic> All => _all;

    /// <param name="path">Path in the image.</param>
    public void Error(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, path, message, expected, hint);

    /// <inheritdoc cref="Error"/>
    public void Warning(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, path, message, expected, hint);

    /// <summary>Parses a text file in the image, and adds the findings about it.</summary>
    public T? Read<T>(string path, byte[] content, Func<string, string, ICollection<Diagnostic>, T?> read)
    {
        var own = new List<Diagnostic>();
        var value = read($"{image}/{path}", Encoding.UTF8.GetString(content), own);
        own.ForEach(Add);
        return value;
    }

    private void Add(Severity severity, string path, string message, string? expected, string? hint) =>
        Add(Diagnostic.ForFile(image, message, expected, hint) with { Severity = severity, Path = Printable(path) });

    private void Add(Diagnostic finding)
    {
        if (_all.Count < Max)
        {
            _all.Add(finding);
        }
        else if (_all.Count == Max)
        {
            _all.Add(Diagnostic.ForFile(image, $"more than {Max} findings; the rest is omitted"));
        }
    }

    /// <summary>Truncates a path and replaces its control characters, because it comes from an untrusted archive.</summary>
    private static string Printable(string path) =>
        string.Concat((path.Length > 200 ? path[..200] + "…" : path).Select(c => char.IsControl(c) ? '?' : c));
}
