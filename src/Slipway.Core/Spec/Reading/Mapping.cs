using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Shapes;

/// <summary>
/// The keys of one mapping and the properties of the record that they set. The record's initial values are the defaults.
/// </summary>
/// <param name="blank">The initial record, if its type has no parameterless constructor.</param>
internal sealed class Mapping<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] T>(
    T? blank = null
) : KeyType<T>
    where T : class
{
    // Required properties start as null. Their keys are also required, so reading a valid spec always sets them.
    private readonly T _blank = blank ?? Activator.CreateInstance<T>();
    private readonly List<KeyShape> _keys = [];
    private readonly List<Func<T, SpecValue, T>> _setters = [];
    private readonly Dictionary<string, Func<T, JsonNode?>> _getters = [];

    /// <summary>Keys of which exactly one must be present; empty if there is no such constraint.</summary>
    public IReadOnlyList<string> ExactlyOne { get; init; } = [];

    /// <inheritdoc cref="MappingShape.MayBeEmpty"/>
    public bool MayBeEmpty { get; init; }

    /// <inheritdoc cref="MappingShape.HintForKey"/>
    public Func<string, string?>? HintForKey { get; init; }

    public override ValueShape Shape =>
        new MappingShape(_keys)
        {
            ExactlyOne = ExactlyOne,
            MayBeEmpty = MayBeEmpty,
            HintForKey = HintForKey,
        };

    /// <summary>Adds a required key.</summary>
    public Mapping<T> Required<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue, T> set) =>
        Add(new KeyShape(name, type.Shape, description, Required: true), type, set);

    /// <summary>Adds an optional key without a default.</summary>
    public Mapping<T> Key<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue, T> set) =>
        Add(new KeyShape(name, type.Shape, description), type, set);

    /// <summary>Adds an optional key whose default is the property's value in a new record.</summary>
    public Mapping<T> Key<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue> get, Func<T, TValue, T> set)
    {
        _getters[name] = record => type.Write(get(record));
        return Add(new KeyShape(name, type.Shape, description, _getters[name](_blank)?.ToJsonString()), type, set);
    }

    /// <summary>Adds a nested mapping whose keys set properties of the same record.</summary>
    public Mapping<T> Section(string name, Mapping<T> section, string description, bool required = false)
    {
        _keys.Add(new KeyShape(name, section.Shape, description, Required: required));
        _setters.Add((record, value) => value.Find(name) is { } child ? section.Read(record, child) : record);
        return this;
    }

    public override T Read(SpecValue value) => Read(_blank, value);

    public override JsonNode? Write(T value) =>
        new JsonObject(
            _getters.Select(getter => KeyValuePair.Create(getter.Key, getter.Value(value))).Where(pair => pair.Value is not null)
        );

    private T Read(T record, SpecValue value) => _setters.Aggregate(record, (current, set) => set(current, value));

    private Mapping<T> Add<TValue>(KeyShape key, KeyType<TValue> type, Func<T, TValue, T> set)
    {
        _keys.Add(key);
        _setters.Add((record, value) => value.Find(key.Name) is { } child ? set(record, type.Read(child)) : record);
        return this;
    }
}
