using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Credentials;

namespace Slipway.Testing.Configs;

/// <summary>Checks a spec and its patches as 'slipway validate' does.</summary>
internal static class Validated
{
    /// <summary>All findings but those of the spec's own rules, which must have no error.</summary>
    public static List<Diagnostic> Findings(string text, string folder = "/")
    {
        var read = SpecReader.Read("cluster.yaml", text);
        Assert.True(read.Spec is not null, string.Join('\n', read.Findings));
        var builder = new DesiredStateBuilder(read.Spec, new SpecFolder("cluster.yaml", folder)) { IsCheck = true };
        List<Diagnostic> findings = [];
        try
        {
            builder.Build(TestSecrets.Bundle, new Sensitive("none"), TestSecrets.Bundle.Kubernetes, findings);
            return findings;
        }
        catch (BadInputException error)
        {
            return [.. error.Diagnostics];
        }
    }
}
