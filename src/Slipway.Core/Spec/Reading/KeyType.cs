using System.Text.Json.Nodes;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Shapes;

/// <summary>A key's allowed values and their representation in the spec.</summary>
internal abstract class KeyType<T>
{
    public abstract ValueShape Shape { get; }

    /// <param name="value">A value that has already been validated against the shape.</param>
    public abstract T Read(SpecValue value);

    /// <summary>Converts a value to its form in the file, for showing defaults; null if there is nothing to show.</summary>
    public abstract JsonNode? Write(T value);
}

internal sealed class SimpleType<T>(ValueShape shape, Func<SpecValue, T> read, Func<T, JsonNode?> write) : KeyType<T>
{
    public override ValueShape Shape => shape;

    public override T Read(SpecValue value) => read(value);

    public override JsonNode? Write(T value) => write(value);
}
