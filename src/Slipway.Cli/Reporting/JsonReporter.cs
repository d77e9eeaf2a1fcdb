using System.Text.Json;
using Slipway.Cli.Output;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Cli.Reporting;

/// <summary>Prints one JSON object per line (NDJSON): apiVersion, kind Event, the event's name, its time and its own fields.</summary>
internal sealed class JsonReporter(TextWriter writer) : IReporter
{
    private readonly Lock _lock = new();

    public void Report(RunEvent runEvent)
    {
        var line = Line(runEvent);
        lock (_lock)
        {
            writer.Write(line + "\n");
            writer.Flush();
        }
    }

    public static string Line(RunEvent runEvent)
    {
        var line = Json.Begin("Event");
        // Serialize as the base type; only then the discriminator (the event's name) is written.
        var body = JsonSerializer.SerializeToNode(runEvent, Json.Line)!.AsObject();
        foreach (var (name, value) in body.ToList())
        {
            body.Remove(name);
            line[name] = value;
        }

        return line.ToJsonString(Json.Line);
    }
}
