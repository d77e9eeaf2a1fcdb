using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>Reports a setting that is configured both in v1alpha1 and in its newer document, because Talos rejects such a config.</summary>
internal static class OldAndNewFormRule
{
    public static void Check(ValidationContext context)
    {
        foreach (var form in LegacyFieldConflict.All)
        {
            foreach (var document in context.Documents.Where(document => Applies(form, document)))
            {
                foreach (var (path, value) in form.Excluded)
                {
                    var old = context.Value(path);
                    if (
                        (value is null ? IsSet(old) : old.Is(value))
                        && context.Find(path) is { } node
                        && !IsReportedOnChild(context, path, node)
                    )
                    {
                        Report(context, document, node, path);
                    }
                }
            }
        }
    }

    /// <summary>
    /// True when every setting in a section has its own conflict finding, which makes a finding for the section redundant.
    /// </summary>
    private static bool IsReportedOnChild(ValidationContext context, string path, YamlNode old) =>
        old is YamlMappingNode { Children.Count: > 0 } map
        && map.Children.Keys.All(key =>
            LegacyFieldConflict.All.Any(form =>
                form.Excluded.Any(excluded => excluded.Path == $"{path}.{key.KeyText()}")
                && context.Documents.Any(document => Applies(form, document))
            )
        );

    /// <summary>
    /// Reports a conflict. The user cannot delete a document that Slipway generated, so in that case the finding says to move the setting
    /// there.
    /// </summary>
    private static void Report(ValidationContext context, ConfigDocument document, YamlNode old, string path)
    {
        if (context.IsGenerated(document.Root))
        {
            // One setting can conflict with several documents: admissionControl also conflicts with KubeAuthorizerConfig. Report only the
            // conflict with the document that replaces the setting.
            if (
                LegacyFieldMapping.Around(path) is { } place
                && place.Kind != document.Kind
                && LegacyFieldConflict.All.Any(form =>
                    form.Kind == place.Kind && form.Excluded.Contains((path, null)) && context.Documents.Any(other => Applies(form, other))
                )
            )
            {
                return;
            }

            var message = $"on Talos {context.Talos} this is {NewName(document, path)}";
            context.OldFormError(context.KeyOf(path), path, message, SuggestNewForm(document, old, path));
        }
        else
        {
            context.Error(
                context.Written(old, document.Root),
                path,
                $"the same setting is configured here and in {document.Label}{context.PlaceOf(document.Root)}",
                "one of them",
                $"delete {path}, the older form, or the document"
            );
        }
    }

    private static string SuggestNewForm(ConfigDocument document, YamlNode old, string path)
    {
        if (path.StartsWith("cluster.allowSchedulingOn", StringComparison.Ordinal))
        {
            return "write 'taints: {node-role.kubernetes.io/control-plane: {$patch: delete}}' into a KubeNodeConfig for control planes";
        }

        return FindDroppedFields(document, old, path) is [_, ..] dropped
            ? $"{document.Kind} has no field {string.Join(" or ", dropped)}, so remove that setting"
            : $"write it into a document of apiVersion v1alpha1 and kind {document.Kind}";
    }

    /// <summary>
    /// Lists the fields of a v1alpha1 section that have no equivalent in the document that replaces it, or in any other document.
    /// </summary>
    private static List<string> FindDroppedFields(ConfigDocument document, YamlNode old, string path)
    {
        var replacesSection = LegacyFieldMapping.All.Contains(new LegacyFieldMapping(document.Kind, null, path));
        if (!replacesSection || old is not YamlMappingNode section || TalosTypes.Talos.OfKind(document.Kind) is not { } type)
        {
            return [];
        }

        return
        [
            .. from key in section.Children.Keys
            let name = key.KeyText()
            where !type.Fields.ContainsKey(name) && LegacyFieldMapping.Around($"{path}.{name}")?.Path == path
            select name,
        ];
    }

    /// <summary>Returns the new location of a setting. Most fields kept their names when they moved.</summary>
    private static string NewName(ConfigDocument document, string path)
    {
        var field = LegacyFieldMapping.All.FirstOrDefault(place => place.Kind == document.Kind && place.Path == path)?.Field
            ?? path[(path.LastIndexOf('.') + 1)..];
        return TalosTypes.Talos.OfKind(document.Kind)?.Fields.ContainsKey(field) == true ? $"{document.Label}.{field}" : document.Label;
    }

    private static bool Applies(LegacyFieldConflict form, ConfigDocument document) =>
        document.Kind == form.Kind
        && (form.Name is null || document.Name == form.Name)
        && (form.Field is null || document.Root.Find(form.Field) is YamlMappingNode { Children.Count: > 0 });

    private static bool IsSet(ConfigValue old) => !old.IsEmpty && (!old.IsList || old.Items.Count > 0);
}
