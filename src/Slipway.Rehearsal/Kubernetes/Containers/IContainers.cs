using System.Text.Json.Nodes;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>The behaviour of running containers, as seen through the API server. Pods come as the API has them.</summary>
public interface IContainers
{
    /// <summary>Runs a command. Null when the container has no such program.</summary>
    Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken);

    /// <summary>GET on a port of the pod. Null when nobody listens there.</summary>
    PortAnswer? Read(JsonObject pod, int port, string path);

    /// <summary>All that the container has written.</summary>
    string Log(JsonObject pod, string container);

    /// <summary>Lets the program of a pod that runs only once do its work, and returns its exit code.</summary>
    int Finish(JsonObject pod) => 0;
}

/// <param name="Arguments">The program and its arguments.</param>
/// <param name="Input">Standard input, which ends only when the client says so.</param>
public sealed record ContainerCommand(string Container, IReadOnlyList<string> Arguments, Stream Input);

public sealed record CommandAnswer(int ExitCode, string Output, string Error = "");

/// <param name="Code">HTTP status.</param>
public sealed record PortAnswer(int Code, string Body);

/// <summary>Containers with nothing in them.</summary>
public sealed class EmptyContainers : IContainers
{
    public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken) =>
        Task.FromResult<CommandAnswer?>(null);

    public PortAnswer? Read(JsonObject pod, int port, string path) => null;

    public string Log(JsonObject pod, string container) => "";
}
