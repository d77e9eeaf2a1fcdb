using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Slipway.Core.Serialization;

/// <summary>
/// Provides reflection-based JSON metadata for public functions that serialize a caller's own type. Slipway's types are listed in generated
/// contexts instead, because the program is compiled ahead of time.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReflectedJson
{
    /// <summary>
    /// Resolves every type by reflection, or no type if reflection is disabled, as it is in slipway and in every trimmed program.
    /// </summary>
    public static IJsonTypeInfoResolver Resolver => IsEnabled ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();

    [FeatureSwitchDefinition("System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault")]
    [FeatureGuard(typeof(RequiresUnreferencedCodeAttribute))]
    [FeatureGuard(typeof(RequiresDynamicCodeAttribute))]
#pragma warning disable IL4000 // The analyzer cannot see the feature switch. The AOT compiler can, and warns if it is on.
    private static bool IsEnabled => JsonSerializer.IsReflectionEnabledByDefault;
#pragma warning restore IL4000
}
