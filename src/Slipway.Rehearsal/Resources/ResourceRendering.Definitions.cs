using Google.Protobuf;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Wire.Cosi;

namespace Slipway.Rehearsal.Resources;

/// <content>
/// Resource definitions, with the aliases by which clients look up each type (cosi-project/runtime: meta/spec/resource_definition.go,
/// Fill).
/// </content>
internal static partial class ResourceRendering
{
    private static IEnumerable<ResourceBody> Definitions(RehearsedNode node) =>
        ResourceTypes
            .ForVersion(node.Traits.Version)
            .Select(type =>
            {
                var spec = Definition(type);
                return new ResourceBody(type.Name.ToLowerInvariant(), Yaml(spec), spec.ToByteArray());
            });

    private static ResourceDefinitionSpec Definition(ResourceType type)
    {
        var (aliases, columns) = ResourceColumns.Find(type.Name);
        var elements = type.Name.Split('.');
        var name = elements[0];
        var lower = elements[0].ToLowerInvariant();
        var display =
            name.EndsWith("sses", StringComparison.Ordinal) || name.EndsWith("uses", StringComparison.Ordinal) ? name[..^2]
            : name.EndsWith("ies", StringComparison.Ordinal) ? name[..^3] + "y"
            : name[..^1];
        var letters = string.Concat(name.Where(char.IsUpper)).ToLowerInvariant();
        List<string> all = [.. aliases, display.ToLowerInvariant()];
        if (letters.Length > 1)
        {
            all.AddRange(letters.EndsWith('s') ? [letters] : [letters, letters + "s"]);
        }

        return new ResourceDefinitionSpec
        {
            ResourceType = type.Name,
            DisplayType = display,
            DefaultNamespace = type.Namespace,
            Aliases = { all },
            AllAliases =
            {
                lower,
                Enumerable.Range(1, elements.Length - 2).Select(count => string.Join('.', [lower, .. elements[1..(count + 1)]])),
                all,
            },
            PrintColumns =
            {
                columns.Select(column => new ResourceDefinitionSpec.Types.PrintColumn { Name = column.Name, JsonPath = column.Path }),
            },
            Sensitivity = type.Sensitive
                ? ResourceDefinitionSpec.Types.Sensitivity.Sensitive
                : ResourceDefinitionSpec.Types.Sensitivity.NonSensitive,
        };
    }

    private static string Yaml(ResourceDefinitionSpec spec) =>
        $"""
            type: {spec.ResourceType}
            displayType: {spec.DisplayType}
            defaultNamespace: {spec.DefaultNamespace}
            aliases: [{string.Join(", ", spec.Aliases)}]
            allAliases: [{string.Join(", ", spec.AllAliases)}]
            printColumns: [{string.Join(
                ", ",
                spec.PrintColumns.Select(column => $"{{name: {Quote(column.Name)}, jsonPath: {Quote(column.JsonPath)}}}")
            )}]
            {(spec.Sensitivity == ResourceDefinitionSpec.Types.Sensitivity.Sensitive ? "sensitivity: sensitive\n" : "")}
            """;
}
