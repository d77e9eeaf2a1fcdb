using System.Text.Json;

namespace Slipway.Agent.Configuration;

/// <summary>The bytes of a configuration file and the findings about them.</summary>
internal sealed class ConfigText(ReadOnlyMemory<byte> json)
{
    /// <summary>The maximum file size in bytes. The file for a 1,000-node cluster with all ports listed is under a tenth of this.</summary>
    public const int LargestFile = 1 << 20;

    private const int DeepestNesting = 16;

    private readonly ReadOnlyMemory<byte> _json = json.Span.StartsWith("\uFEFF"u8) ? json["\uFEFF"u8.Length..] : json;

    public List<Finding> Findings { get; } = [];

    /// <summary>Findings that do not prevent the configuration from being applied.</summary>
    public List<Finding> Warnings { get; } = [];

    /// <summary>
    /// Parses the file. If it is not valid JSON (RFC 8259), adds a finding and returns null. The document references the file's bytes
    /// without copying them.
    /// </summary>
    public JsonDocument? Parse()
    {
        if (_json.Length > LargestFile)
        {
            Findings.Add(new Finding { Message = $"the file has {_json.Length} bytes", Expected = $"at most {LargestFile}" });
            return null;
        }

        var reader = new Utf8JsonReader(_json.Span, new JsonReaderOptions { MaxDepth = DeepestNesting });
        try
        {
            while (reader.Read())
            {
                // Decode every string here, because JsonDocument detects invalid UTF-8 only when that value is accessed.
                _ = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? reader.GetString() : null;
            }

            return JsonDocument.Parse(_json, new JsonDocumentOptions { MaxDepth = DeepestNesting });
        }
        catch (JsonException problem)
        {
            Findings.Add(
                new Finding
                {
                    Line = (int)(problem.LineNumber ?? 0) + 1,
                    Column = (int)(problem.BytePositionInLine ?? 0) + 1,
                    Message = _json.IsEmpty ? "the file is empty" : "this is not JSON",
                    Expected = $"one JSON object, nested at most {DeepestNesting} deep, without comments or trailing commas",
                }
            );
        }
        catch (InvalidOperationException)
        {
            Findings.Add(At(_json.Span[(int)reader.TokenStartIndex..], "", "the text is not valid UTF-8"));
        }

        return null;
    }

    /// <param name="place">A slice of this file's buffer. Its offset determines the line and column.</param>
    public Finding At(ReadOnlySpan<byte> place, string path, string message)
    {
        _json.Span.Overlaps(place, out var offset);
        var before = _json.Span[..offset];
        return new Finding
        {
            Line = before.Count((byte)'\n') + 1,
            Column = offset - before.LastIndexOf((byte)'\n'),
            Path = path,
            Message = message,
        };
    }
}
