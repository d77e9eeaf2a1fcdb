using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>Requests that an API server forwards to kubelets: exec, log and proxy of a pod.</summary>
internal sealed class PodEndpoint(KubernetesStore store, IContainers containers)
{
    public static bool Serves(ResourceRequest request) => request is { Type.Kind: "Pod", Subresource: "exec" or "log" or "proxy" };

    public Task AnswerAsync(ResourceRequest request) =>
        request.Subresource switch
        {
            "exec" => ExecAsync(request),
            "log" => LogAsync(request),
            _ => ProxyAsync(request),
        };

    private async Task ExecAsync(ResourceRequest request)
    {
        var pod = Find(request, request.Name);
        var container = Container(request, pod);
        string[] words = [.. request.Http.Request.Query["command"].OfType<string>()];
        if (words.Length == 0)
        {
            throw ApiException.BadRequest("you must specify at least 1 command for the container");
        }

        if (!request.Http.WebSockets.IsWebSocketRequest)
        {
            throw ApiException.BadRequest("Upgrade request required");
        }

        // Check that the pod is running only after the WebSocket check, because a real API server contacts the kubelet only for a valid
        // WebSocket request.
        pod = Running(request, request.Name);
        await using var channels = await ExecChannels.AcceptAsync(request.Http);
        var answer = await containers.RunAsync(pod, new ContainerCommand(container, words, channels.Input), request.Http.RequestAborted);
        await channels.EndAsync(words[0], answer, request.Http.RequestAborted);
    }

    private async Task LogAsync(ResourceRequest request)
    {
        var pod = Find(request, request.Name);
        if (pod.Text("status", "phase") is not ("Succeeded" or "Failed"))
        {
            pod = Running(request, request.Name);
        }

        if (request.Query("previous") == "true" && !pod.Items("status", "containerStatuses").Any(one => one.Number("restartCount") > 0))
        {
            throw ApiException.BadRequest(
                $"previous terminated container \"{Container(request, pod)}\" in pod \"{request.Name}\" not found"
            );
        }

        var time = request.Query("timestamps") == "true" ? $"{pod.Text("status", "startTime")} " : "";
        var lines = containers.Log(pod, Container(request, pod)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var wanted = request.QueryNumber("tailLines") is { } tail ? lines.TakeLast((int)tail) : lines;
        await ApiResponse.TextAsync(request.Http, 200, string.Concat(wanted.Select(line => $"{time}{line}\n")));
    }

    /// <summary>
    /// Proxies a request to a pod's port. The name in the path is <c>pod</c>, <c>pod:port</c> or <c>scheme:pod:port</c> (Kubernetes:
    /// net.SplitSchemeNamePort).
    /// </summary>
    private async Task ProxyAsync(ResourceRequest request)
    {
        var parts = request.Name.Split(':');
        var (name, port) = parts switch
        {
            [var only] => (only, "80"),
            [var first, var second] => (first, second),
            [_, var second, var third] => (second, third),
            _ => throw ApiException.BadRequest($"invalid pod request \"{request.Name}\""),
        };
        if (!ushort.TryParse(port, CultureInfo.InvariantCulture, out var number))
        {
            throw ApiException.BadRequest($"invalid pod request \"{request.Name}\"");
        }

        var answer = containers.Read(Running(request, name), number, "/" + request.Rest)
            ?? throw new ApiException(
                503,
                "ServiceUnavailable",
                $"error trying to reach service: dial tcp: connect to port {port}: connection refused"
            );
        await ApiResponse.TextAsync(request.Http, answer.Code, answer.Body);
    }

    private JsonObject Find(ResourceRequest request, string name) =>
        store.Find(request.Type, request.Namespace, name)?.Json ?? throw ApiException.NotFound(request.Type, name);

    private JsonObject Running(ResourceRequest request, string name)
    {
        var pod = Find(request, name);
        var node = store.Find(BuiltInResources.Nodes, "", pod.Text("spec", "nodeName") ?? "")?.Json;
        if (node.Items("status", "conditions").Any(condition => condition.Text("type") == "Ready" && condition.Text("status") == "Unknown"))
        {
            throw new ApiException(
                500,
                "InternalError",
                $"error dialing backend: dial tcp {node.Text("metadata", "name")}:10250: connect: no route to host"
            );
        }

        return pod.Text("status", "phase") == "Running"
            ? pod
            : throw new ApiException(400, "BadRequest", $"pod {name} does not have a host assigned or does not run");
    }

    private static string Container(ResourceRequest request, JsonObject pod)
    {
        var all = pod.Items("spec", "containers").Select(container => container.Text("name") ?? "").ToList();
        return request.Query("container") is not { Length: > 0 } asked ? all[0]
            : all.Contains(asked) ? asked
            : throw ApiException.BadRequest($"container {asked} is not valid for pod {request.Name}");
    }
}
