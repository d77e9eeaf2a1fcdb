using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>Collects findings about one file.</summary>
internal sealed class SpecFindings(string file)
{
    private readonly List<Diagnostic> _all = [];

    public ICollection<Diagnostic> Sink => _all;

    public bool HasErrors => _all.Any(finding => finding.Severity == Severity.Error);

    public bool ClosesFile => _all.Any(finding => finding.ClosesFile);

    /// <summary>The findings, sorted by line and column.</summary>
    public IReadOnlyList<Diagnostic> Sorted => [.. _all.OrderBy(finding => finding.Line).ThenBy(finding => finding.Column)];

    public void Error(SpecValue at, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, at.Path, at.Node, message, expected, hint);

    public void Warning(SpecValue at, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, at.Path, at.Node, message, expected, hint);

    /// <summary>Adds an advisory warning about a setting that is valid and works.</summary>
    public void Advice(SpecValue at, string message, string? expected, string hint) =>
        Add(Severity.Warning, at.Path, at.Node, message, expected, hint, isAdvice: true);

    public void Error(string path, YamlNode at, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, path, at, message, expected, hint);

    /// <summary>Adds an error at a position inside a value. The error blocks only changes to one part of the cluster.</summary>
    /// <param name="stops">A <see cref="FaultScope"/>.</param>
    public void Fault(string stops, SpecValue at, (int Line, int Column) place, string message, string? expected, string? hint) =>
        _all.Add(Diagnostic.AtLine(file, place.Line, place.Column, message, expected, hint) with { Path = at.Path, Stops = stops });

    public void WholeFile(string message, string? expected, string? hint) =>
        _all.Add(Diagnostic.AtLine(file, 1, 1, message, expected, hint));

    private void Add(Severity severity, string path, YamlNode at, string message, string? expected, string? hint, bool isAdvice = false) =>
        _all.Add(
            Diagnostic.AtLine(file, Math.Max((int)at.Start.Line, 1), Math.Max((int)at.Start.Column, 1), message, expected, hint) with
            {
                Severity = severity,
                Path = path,
                IsAdvice = isAdvice,
            }
        );
}
