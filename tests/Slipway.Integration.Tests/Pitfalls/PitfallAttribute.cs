using Xunit.v3;

namespace Slipway.Integration.Tests.Pitfalls;

/// <summary>Marks a test that proves that Slipway does not walk into a pitfall of <see cref="PitfallIndex"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PitfallAttribute(int number) : Attribute, ITraitAttribute
{
    public int Number { get; } = number;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() =>
        [new("Pitfall", Number.ToString(System.Globalization.CultureInfo.InvariantCulture))];
}
