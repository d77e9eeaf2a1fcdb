using Slipway.MachineConfig.Diagnostics;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>Collects the findings about one patch. Each finding includes the patch's name, line and path.</summary>
internal sealed class PatchFindings(string patch, ICollection<Diagnostic> findings)
{
    public bool HasErrors { get; private set; }

    public string Patch => patch;

    public ICollection<Diagnostic> All => findings;

    public void Add(IEnumerable<Diagnostic> found)
    {
        foreach (var finding in found)
        {
            HasErrors |= finding.Severity == Severity.Error;
            findings.Add(finding);
        }
    }

    public void Error(YamlNode? at, string path, string message, string? expected = null, string? hint = null)
    {
        HasErrors = true;
        Add(Severity.Error, at, path, message, expected, hint);
    }

    public void Warning(YamlNode? at, string path, string message, string? hint = null) =>
        Add(Severity.Warning, at, path, message, null, hint);

    private void Add(Severity severity, YamlNode? at, string path, string message, string? expected, string? hint) =>
        findings.Add(Diagnostic.At(patch, at, path, message, expected, hint) with { Severity = severity });
}
