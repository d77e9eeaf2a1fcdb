using System.Text.Json.Nodes;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>The behavior of running containers, as seen through the API server. Pods are passed as their API JSON objects.</summary>
public interface IContainers
{
    /// <summary>Runs a command. Null when the container has no such program.</summary>
    Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken);

    /// <summary>Sends a GET request to a port of the pod. Returns null if nothing listens there.</summary>
    PortAnswer? Read(JsonObject pod, int port, string path);

    /// <summary>Returns the container's complete log.</summary>
    string Log(JsonObject pod, string container);

    /// <summary>Runs the program of a run-once pod to completion, and returns its exit code.</summary>
    int Finish(JsonObject pod) => 0;
}

/// <param name="Arguments">The program and its arguments.</param>
/// <param name="Input">Standard input, which ends only when the client closes it.</param>
public sealed record ContainerCommand(string Container, IReadOnlyList<string> Arguments, Stream Input);

public sealed record CommandAnswer(int ExitCode, string Output, string Error = "");

/// <param name="Code">HTTP status.</param>
public sealed record PortAnswer(int Code, string Body);

/// <summary>Containers that have no programs, open ports or logs.</summary>
public sealed class EmptyContainers : IContainers
{
    public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken) =>
        Task.FromResult<CommandAnswer?>(null);

    public PortAnswer? Read(JsonObject pod, int port, string path) => null;

    public string Log(JsonObject pod, string container) => "";
}
