using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>
/// The API server, controller manager and scheduler. A few seconds after a config change, each affected pod restarts with the new settings,
/// or fails if they are invalid.
/// </content>
internal sealed partial class RehearsedNode
{
    private const string ApiServer = "kube-apiserver";

    private readonly SortedDictionary<string, StaticPod> _staticPods = new(StringComparer.Ordinal);

    public IReadOnlyCollection<StaticPod> StaticPods => _staticPods.Values;

    public bool StaticPodsUp => _staticPods.Count > 0 && _staticPods.Values.All(pod => pod.Started is not null);

    /// <summary>The kubelet's JSON log lines about pods whose sandbox cannot be created.</summary>
    public IEnumerable<string> SandboxFailures =>
        from pod in _staticPods.Keys
        where Has(Misconfiguration.SandboxFails)
        select $$"""{"msg":"Failed to create sandbox for pod","pod":{"name":"{{pod}}-{{NodeName}}","namespace":"kube-system"},"""
            + "\"err\":\"rpc error: code = Unknown desc = failed to start sandbox: runc create failed\"}\n";

    /// <summary>Defines and starts the static pods for the first time in this boot. Called once etcd is running.</summary>
    private void BeginStaticPods()
    {
        Define();
        After(Takes(8, 20, "static-pods"), () =>
        {
            foreach (var pod in _staticPods.Values.ToList())
            {
                if (StaticPodSettings.Image(pod.Name, _active!) is { } image)
                {
                    _podImages.Add(image);
                }

                StartPod(pod.Name, pod.Revision);
            }
        });
    }

    private void StaticPodsMayChange()
    {
        if (_staticPods.Count > 0)
        {
            After(TimeSpan.FromSeconds(1), () => Define().ForEach(RestartPod));
        }
    }

    /// <returns>The pods whose definition is new.</returns>
    private List<StaticPod> Define()
    {
        var changed = new List<StaticPod>();
        foreach (var (name, settings) in StaticPodSettings.Read(_active!))
        {
            var former = _staticPods.GetValueOrDefault(name);
            if (former?.Settings != settings)
            {
                changed.Add(
                    _staticPods[name] = new StaticPod(name, settings, (former?.Revision ?? 0) + 1, _simulation.Clock.GetUtcNow())
                    {
                        Image = StaticPodSettings.Image(name, _active!),
                        Started = former?.Started,
                    }
                );
            }
        }

        Changed(ResourceTypes.StaticPod);
        return changed;
    }

    private void RestartPod(StaticPod pod) => After(Takes(2, 4, "static-pod-stop"), () =>
        {
            if (_staticPods[pod.Name] != pod)
            {
                return;
            }

            SetPod(pod with { Started = null });
            if (pod.Name == ApiServer)
            {
                Cluster!.ApiServerDown(this);
            }

            var isThere = StaticPodSettings.Image(pod.Name, _active!) is not { } image || !_podImages.Add(image);
            After(Takes(4, 12, "static-pod-start") + (isThere ? TimeSpan.Zero : Takes(30, 60, "static-pod-pull")), () =>
                StartPod(pod.Name, pod.Revision)
            );
        });

    private void StartPod(string name, int revision)
    {
        var pod = _staticPods[name];
        if (pod.Revision != revision || Has(Misconfiguration.SandboxFails))
        {
            return;
        }

        var problem = ContainerLimits.Problem(_active!) ?? StaticPodSettings.Problem(name, _active!);
        if (name == ApiServer && revision > 1 && Has(Misconfiguration.ApiServerRefusesChanges))
        {
            problem ??= "the server refuses its new settings";
        }

        if (problem is not null)
        {
            Write(LedgerKind.Fault, $"{name} does not start: {problem}");
            SetPod(pod with { Started = null, Problem = problem });
            return;
        }

        SetPod(pod with { Started = _simulation.Clock.GetUtcNow(), Problem = null });
        Write(LedgerKind.KubernetesPartStarted, $"{name} {StaticPodSettings.VersionOf(StaticPodSettings.Image(name, _active!))}");
        // Schedule a status refresh, as the kubelet and Talos do periodically. Virtual time advances only to scheduled events, so without
        // it a client would wait forever for the pod to reach a minimum age.
        After(TimeSpan.FromSeconds(90), () => Changed(ResourceTypes.StaticPodStatus));
        if (name == ApiServer)
        {
            Cluster!.StaticPodsUp(this, _active!);
        }
    }

    private void SetPod(StaticPod pod)
    {
        _staticPods[pod.Name] = pod;
        Changed(ResourceTypes.StaticPodStatus);
        StatusChanged();
    }
}
