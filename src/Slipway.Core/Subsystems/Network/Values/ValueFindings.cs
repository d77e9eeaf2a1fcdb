namespace Slipway.Core.Cilium;

/// <summary>Collects findings about helm values, and adds each value's position in cluster.yaml.</summary>
internal sealed class ValueFindings(
    string file,
    int line,
    IReadOnlyDictionary<string, (int Line, int Column)> places,
    ICollection<Diagnostic> findings
)
{
    private ValueReader? _reader;

    private Severity _worst = Severity.Error;

    /// <summary>Returns a view of this collection for one rule, which reads its values through <paramref name="reader"/>.</summary>
    public ValueFindings From(ValueReader reader) => new(file, line, places, findings) { _reader = reader };

    /// <summary>
    /// Returns a view that downgrades errors to warnings for a manually installed release, which may already be running with those values.
    /// </summary>
    public ValueFindings Tolerating(ClusterSpec spec) =>
        new(file, line, places, findings)
        {
            _reader = _reader,
            _worst = spec.Cilium.Defaults == CiliumDefaults.Chart ? Severity.Warning : Severity.Error,
        };

    public void Error(string path, string message, string? expected = null, string? hint = null) =>
        Add(_worst, path, message, expected, hint);

    /// <summary>
    /// Reports a value that helm would ignore. Such a value cannot harm a running cluster, so the error blocks only runs that change
    /// Cilium.
    /// </summary>
    public void Ignored(string path, string message, string? hint)
    {
        var own = new List<Diagnostic>();
        new ValueFindings(file, line, places, own) { _reader = _reader }.Add(_worst, path, message, null, hint);
        own.ForEach(finding => findings.Add(finding with { Stops = _worst == Severity.Error ? FaultScope.CiliumValues : null }));
    }

    public void Warning(string path, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, path, message, expected, hint);

    private void Add(Severity severity, string path, string message, string? expected, string? hint)
    {
        // A generated value has no position in the file, so point to the user's value that conflicts with it.
        var written = (_reader?.Read ?? []).Prepend(path).FirstOrDefault(places.ContainsKey);
        var at = written is not null ? places[written] : (Line: line, Column: line > 0 ? 1 : 0);
        findings.Add(
            Diagnostic.AtLine(file, at.Line, at.Column, message, expected, hint) with
            {
                Severity = severity,
                Path = YamlValues.Dotted(path),
            }
        );
    }
}
