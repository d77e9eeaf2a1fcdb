using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Shapes;

/// <summary>
/// The keys of one mapping and the properties of the record that they set. The record's initial values are the defaults.
/// </summary>
/// <param name="blank">For a record without a constructor that takes nothing.</param>
internal sealed class Mapping<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] T>(
    T? blank = null
) : KeyType<T>
    where T : class
{
    // Its required properties are null: their keys are required too, so the reader has found them.
    private readonly T _blank = blank ?? Activator.CreateInstance<T>();
    private readonly List<KeyShape> _keys = [];
    private readonly List<Func<T, SpecValue, T>> _setters = [];
    private readonly Dictionary<string, Func<T, JsonNode?>> _getters = [];

    /// <summary>Keys of which one and only one must be there; none when empty.</summary>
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

    /// <summary>A key that must be there.</summary>
    public Mapping<T> Required<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue, T> set) =>
        Add(new KeyShape(name, type.Shape, description, Required: true), type, set);

    /// <summary>A key that sets nothing when it is left out.</summary>
    public Mapping<T> Key<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue, T> set) =>
        Add(new KeyShape(name, type.Shape, description), type, set);

    /// <summary>A key with a default: what the property has in a new record.</summary>
    public Mapping<T> Key<TValue>(string name, KeyType<TValue> type, string description, Func<T, TValue> get, Func<T, TValue, T> set)
    {
        _getters[name] = record => type.Write(get(record));
        return Add(new KeyShape(name, type.Shape, description, _getters[name](_blank)?.ToJsonString()), type, set);
    }

    /// <summary>A mapping in the file whose keys set properties of this same record.</summary>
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
