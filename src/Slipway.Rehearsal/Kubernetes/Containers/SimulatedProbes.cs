using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Simulates slipway-probe in pods. It reports reachability, but no measurements, because simulated machines have no network to measure.
/// </summary>
internal sealed class SimulatedProbes(SimulatedConnections connections, Func<string, OldNatRules> findOldRules)
{
    public const string Container = "probe";

    public CommandAnswer? Run(JsonObject pod, ContainerCommand command) =>
        command.Arguments switch
        {
            // This command copies the probe binary, which a simulated pod never starts.
            ["bash", ..] => new CommandAnswer(0, ""),
            [var program, ..] when program.EndsWith("/slipway-probe", StringComparison.Ordinal) => Try(pod, [.. command.Arguments.Skip(1)]),
            _ => null,
        };

    private CommandAnswer Try(JsonObject pod, string[] words) =>
        words switch
        {
            ["connect" or "health", var target, ..] when IPEndPoint.TryParse(target, out var end) => Answer(
                words[0],
                connections.Connect(pod, end)
            ),
            ["syn", var target, ..] when IPEndPoint.TryParse(target, out var end) => Answer("syn", connections.SendSyn(end)),
            ["nftables", ..] => ListNatTables(pod),
            ["resolve", var name, ..] => Answer("resolve", connections.Resolve(pod, name), "192.0.2.80"),
            ["datagram", _, "--size", var size, ..] when int.TryParse(size, out var bytes) => Answer("datagram", connections.Send(bytes)),
            _ => new CommandAnswer(
                3,
                JsonSerializer.Serialize(
                    new { command = words.FirstOrDefault(), problem = "simulated machines have no network to measure" }
                )
            ),
        };

    private CommandAnswer ListNatTables(JsonObject pod)
    {
        var tables = findOldRules($"{pod["spec"]?["nodeName"]}").Tables;
        return new(0, JsonSerializer.Serialize(new { command = "nftables", natTables = tables }));
    }

    private static CommandAnswer Answer(string command, string outcome, params string[] addresses) =>
        new(
            outcome == "answered" ? 0 : 1,
            JsonSerializer.Serialize(
                new
                {
                    command,
                    answer = new
                    {
                        outcome,
                        milliseconds = outcome == "timed-out" ? 3000 : 0,
                        addresses = outcome == "answered" ? addresses : [],
                    },
                }
            )
        );
}
