using Slipway.Core.Cilium;
using Slipway.Core.Secrets;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Preparing;

/// <summary>Finds the settings that an encrypted patch or variable sets, before the variables are filled in.</summary>
/// <param name="encrypted">The names of the variables from encrypted files.</param>
internal sealed class SecretPlaceFinder(IReadOnlySet<string> encrypted)
{
    public SecretPlaces Find(ClusterSpec spec, IEnumerable<PatchSource> patches)
    {
        IEnumerable<SecretPlace> places =
        [
            .. patches.Where(patch => patch.IsDecrypted || UsesSecret(patch.Text)).SelectMany(FindInPatch),
            .. ListPaths(spec.Cilium.ValuesOverride).Select(path => new SecretPlace(ValueDiff.Document, path)),
            .. spec.Validators.SelectMany(FindInValidator),
        ];
        return new([.. places.Distinct()]);
    }

    private IEnumerable<SecretPlace> FindInPatch(PatchSource patch) =>
        MachineConfigText
            .Roots(patch.Name, patch.Text, new List<Diagnostic>())
            .SelectMany(root =>
                root is YamlSequenceNode operations
                    ? operations.SelectMany(operation => FindInJsonPatch(operation, patch.IsDecrypted))
                    : FindInDocument(root, patch.IsDecrypted)
            );

    private IEnumerable<SecretPlace> FindInDocument(YamlNode root, bool isDecrypted)
    {
        var kind = root.FindPath("kind").Text() ?? ConfigDocument.LegacyKind;
        var document = root.FindPath("name").Text() is { } name && !VariableReference.MayBeIn(name) ? $"{kind}/{name}" : kind;
        return ListPaths(root, isDecrypted)
            .Except(["version", "apiVersion", "kind", "name"])
            .Select(path => new SecretPlace(document, path));
    }

    private IEnumerable<SecretPlace> FindInJsonPatch(YamlNode operation, bool isDecrypted)
    {
        var keys =
            from token in operation.FindPath("path").TextOrNothing().Split('/')
            where token != "-" && !token.All(char.IsAsciiDigit)
            select token.Replace("~1", "/", StringComparison.Ordinal);
        return from path in operation.FindPath("value") is { } value ? ListPaths(value, isDecrypted) : []
            select new SecretPlace(ConfigDocument.LegacyKind, string.Join('.', keys.Append(path)).TrimEnd('.'));
    }

    private IEnumerable<SecretPlace> FindInValidator(ValidatorSpec validator)
    {
        var arguments =
            from written in validator.AllArguments
            let options = AgaveOption.Parse(written.Words.Select(word => word.Text))
            from word in written.Words.Index()
            where word.Item.Parts.Any(part => part.Variable is { } name && encrypted.Contains(name))
            select $"arguments.{options.Last(option => option.Position <= word.Index).Name}";
        var variables = validator.Variables.Where(variable => UsesSecret(variable.Value)).Select(variable => $"variables.{variable.Key}");

        // Plans name the parts of a pod's spec differently from a patch, so a secret there masks all changes of the pod.
        var pod = ListPaths(validator.Patch?.Inline)
            .Select(path => path.StartsWith("metadata.", StringComparison.Ordinal) ? $"{FlatPod.Root}.{path}" : FlatPod.Root);
        return arguments.Concat(variables).Concat(pod).Select(path => new SecretPlace(ValidatorSettings.Document, path));
    }

    private IEnumerable<string> ListPaths(string? yaml) =>
        yaml is not null && UsesSecret(yaml) ? SopsFile.ReadDocuments(yaml).SelectMany(root => ListPaths(root, isDecrypted: false)) : [];

    /// <summary>Lists the paths of the secret values. A path ends before a key with a variable, which is not known yet.</summary>
    private IEnumerable<string> ListPaths(YamlNode root, bool isDecrypted) =>
        from value in PlainSecrets.ListValues(root)
        where isDecrypted || UsesSecret(value.Node.Value!)
        select string.Join('.', value.Path.Split('.').TakeWhile(key => !VariableReference.MayBeIn(key)));

    private bool UsesSecret(string text) =>
        encrypted.Count > 0 && VariableReference.List(text).Any(reference => encrypted.Contains(reference.Name));
}
