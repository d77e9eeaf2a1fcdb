using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Preparing;

/// <summary>Fills the shared variables into the keys of the spec that can hold a credential.</summary>
/// <param name="file">The name of cluster.yaml in findings.</param>
internal sealed class SpecVariables(UserVariables variables, string file, ICollection<Diagnostic> findings)
{
    public ClusterSpec Fill(ClusterSpec spec) =>
        spec.IsLiteral
            ? spec
            : spec with
            {
                IsLiteral = true,
                Cilium = Fill(spec.Cilium),
                Xdp = spec.Xdp with { Stake = Fill(spec.Xdp.Stake) },
                Validators = [.. spec.Validators.Select(Fill)],
            };

    private CiliumSpec Fill(CiliumSpec cilium) =>
        cilium with
        {
            PlacedValues = cilium.PlacedValues is { } values
                ? variables.FillShared(new PatchSource(file, values), FaultScope.CiliumValues, findings).Text
                : null,
            Chart = cilium.Chart is { Kind: ChartSourceKind.Repository, Location: var url }
                ? cilium.Chart with
                {
                    Location = FillText(url, "cilium.chart.repository", FaultScope.CiliumValues),
                }
                : cilium.Chart,
        };

    private StakeSpec? Fill(StakeSpec? stake)
    {
        const string Key = "xdp.stake.rpc";
        if (stake?.UnfilledRpc is not { } written)
        {
            return stake;
        }

        var url = FillText(written, Key, FaultScope.Configs);
        if (Substitution.ListNames(written).Any(name => !variables.Shared.ContainsKey(name)))
        {
            return stake;
        }

        if (!SolanaFormats.IsRpcUrl(url))
        {
            findings.Add(Diagnostic.At(file, null, Key, "with its variables, this is not a valid URL", SolanaFormats.Rpc.Expected));
            return stake;
        }

        return new StakeSpec { Rpc = new Uri(url) };
    }

    private ValidatorSpec Fill(ValidatorSpec validator, int index)
    {
        var used = validator.UsedVariables.ToHashSet();
        var scope = FaultScope.Validator(validator.Name);
        foreach (var finding in FindQuotedReferences(validator).Distinct())
        {
            findings.Add(finding with { Stops = scope });
        }

        return validator with
        {
            Variables = validator.Variables.ToDictionary(
                variable => variable.Key,
                variable => FillText(variable.Value, $"validators[{index}].variables.{variable.Key}", scope)
            ),
            SpecVariables = variables.Shared.Where(one => used.Contains(one.Key)).ToDictionary(one => one.Key, one => one.Value.Text),
            Patch = validator.Patch is { } patch ? Fill(patch, scope) : null,
        };
    }

    /// <summary>Finds the spec's variables in a script's single quotes. The client would get the reference instead of the value.</summary>
    private IEnumerable<Diagnostic> FindQuotedReferences(ValidatorSpec validator) =>
        from word in validator.AllArguments.SelectMany(arguments => arguments.Words.Concat(arguments.ExportedWords.Values))
        from part in word.Parts.Where(part => part.Variable is null)
        from reference in VariableReference.List(part.Text)
        where variables.Shared.ContainsKey(reference.Name)
        select word.ToError(file, $"{reference} is in single quotes, so it does not get the variable's value") with
        {
            Hint = $"use double quotes. For the literal text, write \"\\{reference}\"",
        };

    private PatchRef Fill(PatchRef patch, string scope)
    {
        var written = new PatchSource(file, patch.Placed ?? patch.Inline ?? "");
        var filled = variables.FillShared(written, scope, findings);

        // Write the YAML again, because a checksum of the spec must not depend on the patch's position in the file.
        return filled != written && MachineConfigText.Roots(file, filled.Text, findings) is [var root]
            ? patch with
            {
                Inline = YamlOutput.Write(root),
                Placed = filled.Text,
            }
            : patch;
    }

    private string FillText(string text, string key, string scope) =>
        variables.FillShared(text, Diagnostic.At(file, null, key, "") with { Stops = scope }, findings);
}
