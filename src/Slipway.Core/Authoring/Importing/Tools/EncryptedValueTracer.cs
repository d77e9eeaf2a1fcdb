namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Keeps an import from writing encrypted values in plain text. A conversion may quote, cut or reformat a value, so searching its output
/// could miss the value. Instead, the conversion is repeated with a variable masked, and any output that changes depends on that variable.
/// </summary>
/// <param name="encrypted">The encrypted variables that the conversion uses, each with the SOPS file that defines it.</param>
/// <param name="inSpec">The encrypted variables whose values would appear in cluster.yaml.</param>
/// <param name="withheld">The variables of <paramref name="inSpec"/> that get no value, so that they stay placeholders.</param>
internal sealed class EncryptedValueTracer(Dictionary<string, string> encrypted, List<string> inSpec, List<string> withheld)
{
    /// <summary>Runs the conversion, keeps encrypted values out of cluster.yaml, and lists the files that must be encrypted.</summary>
    public static ImportedSpec Import(ToolConversion conversion)
    {
        var (unmasked, variables) = conversion.Run([]);
        var encrypted = variables?.UsedEncrypted ?? [];
        if (encrypted.Count == 0 && unmasked.EncryptedSources.Count == 0)
        {
            return unmasked;
        }

        var inSpec = encrypted.Keys.Where(name => Repeat(conversion, withheld: [], masked: [name]).Text != unmasked.Text).ToList();
        if (inSpec.Count > 0 && conversion.MovesOptionalSettings)
        {
            // Retry without moving optional settings into the spec. An encrypted value, such as a gateway, can remain encrypted in a patch.
            return Import(conversion with { MovesOptionalSettings = false });
        }

        // The spec cannot be encrypted, so leave these variables as placeholders. The exception is a variable that is also in the
        // environment: importing inside 'sops exec-env' is the operator's consent to write its value in plain text.
        var withheld = inSpec.FindAll(name => !variables!.IsExported(name));
        return new EncryptedValueTracer(encrypted, inSpec, withheld).CreateResult(conversion);
    }

    private ImportedSpec CreateResult(ToolConversion conversion)
    {
        // The spec and the notes refer to patches by path, so determine the names of the encrypted patches first.
        var renamed = conversion with { Marks = FindNameMarks(conversion) };

        // The notes are also written into the spec. Take them from a run with the encrypted values masked, except for the values that the
        // spec shows anyway.
        var masked = Repeat(renamed, withheld, masked: [.. encrypted.Keys.Except(inSpec)]);
        var imported = TraceFiles(renamed);
        return imported with { Notes = [.. masked.Notes, .. DescribeShownValues()], LeftOut = masked.LeftOut };
    }

    /// <summary>Maps each file that must be encrypted to the inner extension of its source, such as .sops for talenv.sops.yaml.</summary>
    private Dictionary<string, string> FindNameMarks(ToolConversion conversion)
    {
        var sources = TraceFiles(conversion).EncryptedSources;
        return sources.ToDictionary(entry => entry.Key, entry => Path.GetExtension(Path.GetFileNameWithoutExtension(entry.Value)));
    }

    /// <summary>Runs the conversion, and adds each file that depends on an encrypted variable to those that must be encrypted.</summary>
    private ImportedSpec TraceFiles(ToolConversion conversion)
    {
        var imported = Repeat(conversion, withheld, masked: []);
        var sources = imported.EncryptedSources.ToDictionary();
        foreach (var name in encrypted.Keys.Except(withheld))
        {
            var maskedFiles = Repeat(conversion, withheld, masked: [name]).Files;
            foreach (var (path, content) in imported.Files)
            {
                if (content.Reveal() != maskedFiles.GetValueOrDefault(path)?.Reveal())
                {
                    sources.TryAdd(path, encrypted[name]);
                }
            }
        }

        return imported with
        {
            EncryptedSources = sources,
        };
    }

    private IEnumerable<string> DescribeShownValues() =>
        inSpec.Except(withheld).Select(name => $"cluster.yaml shows the value of {name}, which is encrypted in {encrypted[name]}");

    /// <summary>Runs the conversion with no value for each withheld variable, and with the text $NAME for each masked variable.</summary>
    private static ImportedSpec Repeat(ToolConversion conversion, List<string> withheld, List<string> masked)
    {
        var substitutes = withheld.Concat(masked).ToDictionary(name => name, name => masked.Contains(name) ? $"${name}" : null);
        return conversion.Run(substitutes).Spec;
    }
}
