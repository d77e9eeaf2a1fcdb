using System.Net;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <content>Pods, their logs, ports and commands.</content>
internal sealed partial class KubernetesCluster : IUrgentPods, IPodLogs
{
    public async Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken) =>
        await ListAsync(
            $"/api/v1/namespaces/{Uri.EscapeDataString(ns)}/pods",
            KubernetesObjects.ClusterPod,
            cancellationToken,
            labels.Length > 0 ? $"&labelSelector={Uri.EscapeDataString(labels)}" : ""
        );

    public async Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken)
    {
        var answer = await api.GetAsync($"{PathOf(pod, $":{port}")}/proxy{path}", KubernetesDeadlines.Read, cancellationToken);
        return answer.IsSuccess ? answer.Body : throw ApiErrors.From(answer, $"reading {path} from port {port} of pod {pod}");
    }

    public async Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken)
    {
        var answer = await api.GetAsync(
            $"{PathOf(pod)}/log?container={Uri.EscapeDataString(container)}&tailLines={lines}&limitBytes={MaxOutput}",
            KubernetesDeadlines.Read,
            cancellationToken
        );
        return answer.IsSuccess ? answer.Body : throw ApiErrors.From(answer, $"reading the log of {container} in pod {pod}");
    }

    public IAsyncEnumerable<string> StreamLogAsync(ManifestId pod, string container, LogQuery query, CancellationToken cancellationToken)
    {
        var path =
            PathOf(new ClusterPod(pod.Namespace, pod.Name, "", "", Ready: false))
            + $"/log?container={Uri.EscapeDataString(container)}&timestamps=true"
            + (query.Tail is { } tail ? $"&tailLines={tail}" : "")
            + (query.Follows ? "&follow=true" : "")
            + (query.IsPrevious ? "&previous=true" : "");
        return api.StreamLinesAsync(path, KubernetesApiClient.Json, keepsRest: true, cancellationToken);
    }

    public async Task<CommandResult> ExecAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        ReadOnlyMemory<byte> input,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        using var started = await ConnectAsync(pod, container, command, hasInput: !input.IsEmpty, deadline, cancellationToken);
        return await started.FinishAsync(input, cancellationToken);
    }

    public Task<IStartedCommand> StartAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        TimeSpan deadline,
        CancellationToken cancellationToken
    ) => ConnectAsync(pod, container, command, hasInput: true, deadline, cancellationToken);

    public async Task EndAsync(ManifestId pod, CancellationToken cancellationToken)
    {
        // Never use a grace period of 0, because the API server would then remove the pod object while its containers may still run.
        var path = $"{PathOf(new ClusterPod(pod.Namespace, pod.Name, "", "", Ready: false))}?gracePeriodSeconds=1";
        var answer = await api.WriteAsync(HttpMethod.Delete, path, null, cancellationToken);
        if (!answer.IsSuccess && answer.Status != HttpStatusCode.NotFound)
        {
            throw ApiErrors.From(answer, $"deleting {pod}");
        }
    }

    private async Task<IStartedCommand> ConnectAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        bool hasInput,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        var what = $"running '{command[0]}' in pod {pod}";
        // Spaces are encoded as '+', as kubectl does. That keeps Slipway's scripts within the 8 KB that proxies allow for a URL.
        var arguments = string.Concat(command.Select(word => $"&command={WebUtility.UrlEncode(word)}"));
        var path =
            $"{PathOf(pod)}/exec?container={Uri.EscapeDataString(container)}&stdin={(hasInput ? "true" : "false")}"
            + $"&stdout=true&stderr=true{arguments}";
        var stream = new ExecStream(api, what, api.Extend(deadline));
        try
        {
            await stream.ConnectAsync(path, cancellationToken);
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>The maximum number of bytes to read from a log or from a command's output.</summary>
    internal const int MaxOutput = 32 * 1024 * 1024;

    private static string PathOf(ClusterPod pod, string port = "") =>
        $"/api/v1/namespaces/{Uri.EscapeDataString(pod.Namespace)}/pods/{Uri.EscapeDataString(pod.Name)}{port}";
}
