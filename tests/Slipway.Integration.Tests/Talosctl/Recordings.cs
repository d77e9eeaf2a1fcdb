using System.Text;
using System.Text.Json;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Reads the output of <c>talosctl get -o json</c>, such as that which was recorded of Talos 1.13.9.</summary>
internal static class Recordings
{
    public static List<JsonElement> Read(string state, string type) => Parse(RecordedFiles.Read("talos", state, type + ".json"));

    public static List<JsonElement> Parse(string output)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(output), new JsonReaderOptions { AllowMultipleValues = true });
        var resources = new List<JsonElement>();
        while (reader.Read())
        {
            resources.Add(JsonElement.ParseValue(ref reader));
        }

        return resources;
    }

    public static string Metadata(this JsonElement resource, string name) => resource.GetProperty("metadata").GetProperty(name).ToString();
}
