using System.Text;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.Integration.Tests.Rehearsal.Kubernetes;

/// <summary>Containers that know <c>echo</c>, <c>fail CODE</c>, <c>head -c COUNT</c> and <c>cat</c>, and tell their port and log.</summary>
internal sealed class EchoContainers : IContainers
{
    public async Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken)
    {
        switch (command.Arguments)
        {
            case ["echo", ..]:
                return new CommandAnswer(0, string.Join(' ', command.Arguments.Skip(1)), "said");
            case ["fail", var code]:
                return new CommandAnswer(int.Parse(code), "", "failed");
            case ["head", "-c", var count]:
                var bytes = new byte[int.Parse(count)];
                await command.Input.ReadExactlyAsync(bytes, cancellationToken);
                return new CommandAnswer(0, Encoding.UTF8.GetString(bytes));
            case ["cat"]:
                using (var reader = new StreamReader(command.Input))
                {
                    return new CommandAnswer(0, await reader.ReadToEndAsync(cancellationToken));
                }

            default:
                return null;
        }
    }

    public PortAnswer? Read(JsonObject pod, int port, string path) => port == 9962 ? new PortAnswer(200, $"{port}{path}") : null;

    public string Log(JsonObject pod, string container) => $"first\nsecond of {container}\n";
}
