using System.Text.RegularExpressions;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Planning;

/// <summary>A setting whose value comes from an encrypted file.</summary>
/// <param name="Document">A <see cref="ConfigChange.Document"/>, or only its kind.</param>
/// <param name="Path">A <see cref="ConfigChange.Path"/> without its list elements. The place includes all settings below it.</param>
internal sealed record SecretPlace(string Document, string Path)
{
    public bool Overlaps(string document, string path) =>
        IsWithin(document, Document, '/') && (IsWithin(path, Path, '.') || IsWithin(Path, path, '.'));

    private static bool IsWithin(string inner, string outer, char separator) =>
        outer.Length == 0 || $"{inner}{separator}".StartsWith($"{outer}{separator}", StringComparison.Ordinal);
}

/// <summary>
/// Masks settings by the origin of their values. Unlike a search for a secret's text, this also hides a short value and the value that the
/// setting had before.
/// </summary>
internal sealed partial class SecretPlaces(IReadOnlyList<SecretPlace> places)
{
    public static SecretPlaces None { get; } = new([]);

    public PlannedAction Mask(PlannedAction action) =>
        places.Count == 0 ? action : action with { Changes = [.. action.Changes.Select(Mask)] };

    public ConfigChange Mask(ConfigChange change)
    {
        if (change.Unmoved is { } unmoved)
        {
            change = change with { Unmoved = [.. unmoved.Select(Mask)] };
        }

        if (!Includes(change.Document, ListElement().Replace(change.Path, "")))
        {
            return change;
        }

        var after = change.Before is null ? Sensitive.Mask : $"{Sensitive.Mask} (changed)";
        return change with { Before = change.Before is null ? null : Sensitive.Mask, After = change.After is null ? null : after };
    }

    /// <summary>True if the path of a place ends with this key, such as the name of a label or a sysctl.</summary>
    public bool HasKey(string key) => places.Any(place => place.Path.EndsWith($".{key}", StringComparison.Ordinal));

    public Verdict Mask(Verdict verdict) =>
        verdict.Subject is { } key && HasKey(key) ? verdict with { Expected = Sensitive.Mask, Reason = Sensitive.Mask } : verdict;

    /// <summary>Masks these places in a machine config, and every other value that is not known to be harmless.</summary>
    public string Redact(string config)
    {
        var redacted = ConfigRedactor.Redact(config);
        if (places.Count == 0)
        {
            return redacted;
        }

        var documents = MachineConfigText.ParseOrThrow("config", redacted);
        foreach (var document in documents)
        {
            Mask(document.Label, document.Root);
        }

        return MachineConfigText.Write(documents);
    }

    /// <summary>Like <see cref="Redact(string)"/>, for other YAML, such as Helm values.</summary>
    public string Redact(string document, string yaml)
    {
        var redacted = ConfigRedactor.RedactOther(yaml);
        if (places.Count == 0 || SopsFile.ReadDocuments(redacted) is not [YamlMappingNode root])
        {
            return redacted;
        }

        Mask(document, root);
        return ConfigWriter.Write(root);
    }

    private void Mask(string document, YamlNode root)
    {
        foreach (var (_, secret) in PlainSecrets.ListValues(root).Where(value => Includes(document, value.Path)).ToList())
        {
            secret.Value = Sensitive.Mask;
            secret.Style = ScalarStyle.DoubleQuoted;
        }
    }

    private bool Includes(string document, string path) => places.Any(place => place.Overlaps(document, path));

    [GeneratedRegex(@"\[[^\]]*\]")]
    private static partial Regex ListElement();
}
