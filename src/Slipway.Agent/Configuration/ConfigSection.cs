using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Slipway.Agent.Configuration;

/// <summary>
/// Reads one JSON object of the file. Every key that the caller never requests becomes a finding, so a misspelled limit is not silently
/// ignored. A key whose value is null counts as absent.
/// </summary>
internal sealed class ConfigSection(ConfigValue place)
{
    /// <summary>
    /// The key limit per object, far above what any valid object has. Each unknown key costs a pass over the file, so the count must be
    /// bounded.
    /// </summary>
    private const int MaxKeys = 64;

    private readonly HashSet<string> _known = new(StringComparer.Ordinal);
    private readonly HashSet<string> _former = new(StringComparer.Ordinal);

    public static T Read<T>(ConfigValue value, T fallback, Func<ConfigSection, T> read)
    {
        if (value.Json.ValueKind != JsonValueKind.Object)
        {
            value.Refuse("an object");
            return fallback;
        }

        if (value.Json.GetPropertyCount() is var count && count > MaxKeys)
        {
            value.Report($"the object has {count} keys", $"at most {MaxKeys}");
            return fallback;
        }

        var section = new ConfigSection(value);
        var result = read(section);
        section.ReportKeys();
        return result;
    }

    public bool Has(string key) => place.Json.TryGetProperty(key, out var value) && value.ValueKind != JsonValueKind.Null;

    public ConfigValue? Find(string key)
    {
        _known.Add(key);
        return Has(key) ? Member(key) : null;
    }

    /// <param name="formerly">The key's previous name, which stays supported permanently.</param>
    public T Object<T>(string key, T fallback, Func<ConfigSection, T> read, string? formerly = null)
    {
        var value = Find(key);
        if (value is null && formerly is not null && Has(formerly))
        {
            _former.Add(formerly);
            value = Member(formerly);
            Warn(value, $"the key is called {key} now", "the old name keeps working");
        }

        return value is null ? fallback : Read(value, fallback, read);
    }

    /// <summary>Accepts an obsolete key with a warning, because rejecting the key would invalidate the whole file.</summary>
    public void Ignore(string key, string why)
    {
        _former.Add(key);
        if (Has(key))
        {
            Warn(Member(key), $"the key is ignored: {why}", "remove it");
        }
    }

    public T Value<T>(string key, T fallback, ValueReader<T> read) =>
        Find(key) is { } value && read(value, out var result) ? result : fallback;

    public IReadOnlyList<T> List<T>(string key, int most, IReadOnlyList<T> fallback, ValueReader<T> read)
    {
        if (Find(key) is not { } list)
        {
            return fallback;
        }

        if (list.Json.ValueKind != JsonValueKind.Array)
        {
            list.Refuse("a list");
            return fallback;
        }

        if (list.Json.GetArrayLength() is var count && count > most)
        {
            list.Report($"the list has {count} entries", $"at most {most}");
            return fallback;
        }

        var results = new List<T>(count);
        foreach (var (index, item) in list.Json.EnumerateArray().Index())
        {
            if (read(list with { Json = item, Path = $"{list.Path}[{index}]" }, out var result))
            {
                results.Add(result);
            }
        }

        return results;
    }

    public int Integer(string key, int fallback, int least, int most) => (int)Long(key, fallback, least, most);

    public long Long(string key, long fallback, long least, long most) =>
        Value(key, fallback, (value, out number) =>
            (
                long.TryParse(value.Found, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number)
                && number >= least
                && number <= most
            ) || value.Refuse($"a whole number from {least} to {most}")
        );

    public TimeSpan Seconds(string key, TimeSpan fallback, int least, int most) =>
        TimeSpan.FromSeconds(Long(key, (long)fallback.TotalSeconds, least, most));

    public bool? Boolean(string key) => Value<bool?>(key, null, (value, out result) =>
        {
            result = value.Json.ValueKind == JsonValueKind.True;
            return value.Json.ValueKind is JsonValueKind.True or JsonValueKind.False || value.Refuse("true or false");
        });

    /// <summary>Reads an enum value by its kebab-case name, such as tpu-quic.</summary>
    public T Choice<T>(string key, T fallback, params IReadOnlyList<T> choices)
        where T : struct, Enum => Value(key, fallback, (value, out result) =>
        {
            result = choices.FirstOrDefault(choice => EnumNames.Format(choice) == value.Text);
            return choices.Any(choice => EnumNames.Format(choice) == value.Text)
                || value.Refuse($"one of {string.Join(", ", choices.Select(EnumNames.Format))}");
        });

    public T Choice<T>(string key, T fallback)
        where T : struct, Enum => Choice(key, fallback, Enum.GetValues<T>());

    public void Report(string message, string? expected = null) => place.Report(message, expected);

    public void Require(params ReadOnlySpan<string> keys)
    {
        foreach (var key in keys)
        {
            if (!Has(key))
            {
                place.Report($"{key} is missing");
            }
        }
    }

    public void RequireOneOf(string one, string other)
    {
        if (Has(one) == Has(other))
        {
            place.Report(Has(one) ? $"both {one} and {other} are set" : $"neither {one} nor {other} is set", "exactly one of them");
        }
    }

    private void Warn(ConfigValue value, string message, string hint) =>
        place.File.Warnings.Add(place.File.At(JsonMarshal.GetRawUtf8Value(value.Json), value.Path, message) with { Hint = hint });

    private ConfigValue Member(string key) =>
        place with
        {
            Json = place.Json.GetProperty(key),
            Path = place.Path.Length == 0 ? key : $"{place.Path}.{key}",
        };

    private void ReportKeys()
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var member in place.Json.EnumerateObject())
        {
            var name = JsonMarshal.GetRawUtf8PropertyName(member);
            var finding = place.File.At(name.IsEmpty ? JsonMarshal.GetRawUtf8Value(member.Value) : name, Member(member.Name).Path, "");
            if (!seen.Add(member.Name))
            {
                place.File.Findings.Add(finding with { Message = "the key stands here twice" });
            }
            else if (!_known.Contains(member.Name) && !_former.Contains(member.Name))
            {
                place.File.Findings.Add(
                    finding with
                    {
                        Message = "there is no such key",
                        Expected = $"one of {string.Join(", ", _known)}",
                        Hint = DidYouMean.Hint(member.Name, _known),
                    }
                );
            }
        }
    }
}
