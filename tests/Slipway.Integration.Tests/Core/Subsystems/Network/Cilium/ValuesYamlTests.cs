using System.Text.Json.Nodes;
using CliWrap.Buffered;
using CsCheck;
using Slipway.Core.Cilium;
using Slipway.Integration.Tests.Kubernetes;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Cilium;

public sealed class ValuesYamlTests
{
    private static readonly Gen<string> s_text = Gen.OneOf(
        Gen.String,
        Gen.OneOf(
            (
                (string[])
                    [
                        "8000",
                        "true",
                        "yes",
                        "null",
                        "~",
                        "",
                        " a ",
                        "a: b",
                        "# c",
                        "- d",
                        "1e3",
                        "0x10",
                        "*x",
                        "&y",
                        "\n\t\r",
                        "a\u0085b",
                        "\u2028",
                        "\ud83d\ude80",
                    ]
            )
                .Select(text => Gen.Const(text))
                .ToArray()
        )
    );

    private static Gen<JsonNode?> Node(int depth) =>
        depth == 0
            ? Leaf
            : Gen.OneOf(
                Leaf,
                Node(depth - 1).List[0, 3].Select(items => (JsonNode?)new JsonArray([.. items])),
                Map(depth - 1).Select(map => (JsonNode?)map)
            );

    private static Gen<JsonObject> Map(int depth) =>
        Gen.Select(s_text, Node(depth))
            .List[0, 4]
            .Select(entries =>
            {
                var map = new JsonObject();
                foreach (var (key, value) in entries)
                {
                    map[key == "<<" ? "<" : key] = value?.DeepClone();
                }

                return map;
            });

    private static Gen<JsonNode?> Leaf { get; } =
        Gen.OneOf(
            s_text.Select(text => (JsonNode?)JsonValue.Create(text)),
            Gen.Long.Select(number => (JsonNode?)JsonValue.Create(number)),
            Gen.Bool.Select(flag => (JsonNode?)JsonValue.Create(flag)),
            Gen.Const((JsonNode?)null)
        );

    [Fact]
    public void What_is_written_as_YAML_reads_back_as_the_same_tree() =>
        // Lone surrogates are no text that a file could hold.
        Map(3)
            .Where(map => !map.ToJsonString().Contains("\\uD", StringComparison.OrdinalIgnoreCase) || IsWellFormed(map))
            .Sample(
                map =>
                {
                    var findings = new List<Diagnostic>();
                    var (read, _) = YamlValues.Read("v", ValuesYaml.Write(map), 0, findings);
                    return findings.TrueForAll(finding => finding.Severity != Severity.Error) && JsonNode.DeepEquals(map, read);
                },
                iter: 2000
            );

    [Fact]
    [Trait("Needs", "helm")]
    public async Task Scalars_mean_what_they_mean_to_the_real_helm()
    {
        const string Values = """
            list: [y, n, Yes, NO, on, Off, yEs, "no", True, ~, NULL, 1_000, 0400, 0o17, 08, 0x1F, -0x1F, 0b101, +5, 1.5, 1_0.5, .5, 1e3,
              1.2.3, 10.0.0.0/8, 1:30, 2026-01-31, 10m, "8000", _1, a_b]
            """;
        var chart = Directory.CreateTempSubdirectory("slipway-values-");
        try
        {
            File.WriteAllText($"{chart}/Chart.yaml", "{apiVersion: v2, name: echo, version: 1.0.0}");
            File.WriteAllText($"{chart}/values.yaml", Values);
            File.WriteAllText($"{chart.CreateSubdirectory("templates")}/echo.yaml", "{{ toJson .Values }}");

            var helm = await CliWrap
                .Cli.Wrap(StandIn.Program())
                .WithArguments(["template", chart.FullName])
                .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

            var expected = JsonNode.Parse(helm.StandardOutput[helm.StandardOutput.IndexOf('{', StringComparison.Ordinal)..])!;
            Assert.Equal(expected.ToJsonString(), YamlValues.Read("v", Values, 0, new List<Diagnostic>()).Values.ToJsonString());
        }
        finally
        {
            chart.Delete(recursive: true);
        }
    }

    [Fact]
    public void Nested_lists_and_maps_are_written_as_blocks()
    {
        var map = new JsonObject
        {
            ["a"] = new JsonArray(new JsonObject { ["b"] = 1, ["c"] = new JsonArray("x", new JsonArray(2)) }),
            ["d"] = new JsonObject(),
        };

        Assert.Equal("a:\n  - b: 1\n    c:\n      - x\n      -\n        - 2\nd: {}\n", CiliumValues.ToYaml(map));
    }

    private static bool IsWellFormed(JsonNode? node) =>
        node switch
        {
            JsonObject map => map.All(entry => WellFormed(entry.Key) && IsWellFormed(entry.Value)),
            JsonArray list => list.All(IsWellFormed),
            JsonValue value when value.TryGetValue<string>(out var text) => WellFormed(text),
            _ => true,
        };

    private static bool WellFormed(string text)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsHighSurrogate(text[i]) && i + 1 < text.Length && char.IsLowSurrogate(text[i + 1]))
            {
                i++;
            }
            else if (char.IsSurrogate(text[i]))
            {
                return false;
            }
        }

        return true;
    }
}
