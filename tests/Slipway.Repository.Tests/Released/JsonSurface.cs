using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Slipway.Repository.Tests.Released;

/// <summary>Describes every field that the serializer can write for a type, as lines of a <see cref="Snapshot"/>.</summary>
internal sealed class JsonSurface(JsonSerializerOptions options)
{
    public IEnumerable<string> Lines(string kind, Type payload) => Fields("", payload, []).Select(field => $"{kind}: {field}");

    private IEnumerable<string> Fields(string path, Type declared, ImmutableHashSet<Type> above)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var info = options.GetTypeInfo(type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => Fields($"{path}[]", info.ElementType!, above),
            JsonTypeInfoKind.Dictionary => Fields($"{path}.*", info.ElementType!, above),
            JsonTypeInfoKind.Object when above.Contains(type) => [$"{path} repeats its parent"],
            JsonTypeInfoKind.Object when info.PolymorphismOptions is { } forms => forms.DerivedTypes.SelectMany(form =>
                Fields($"{path}({forms.TypeDiscriminatorPropertyName}={form.TypeDiscriminator})", form.DerivedType, above)
            ),
            JsonTypeInfoKind.Object => info
                .Properties.Where(property => property.Get is not null)
                .SelectMany(property =>
                    // Durations have a converter of their own, which writes seconds.
                    Fields(
                        $"{path}.{property.Name}",
                        property is { CustomConverter: not null } && property.PropertyType == typeof(TimeSpan)
                            ? typeof(double)
                            : property.PropertyType,
                        above.Add(type)
                    )
                ),
            _ when type.IsEnum => Enum.GetValues(type)
                .Cast<object>()
                .Select(value => $"{path} = {JsonSerializer.Serialize(value, type, options)}"),
            _ => [$"{path} {Scalar(type)}"],
        };
    }

    private static string Scalar(Type type) =>
        type == typeof(bool) ? "boolean"
        : type == typeof(object) || type == typeof(JsonElement) || type.IsAssignableTo(typeof(JsonNode)) ? "any"
        : (type.IsPrimitive && type != typeof(char)) || type == typeof(decimal) ? "number"
        : "string";
}
