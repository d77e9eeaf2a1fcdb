namespace Slipway.Core.Cilium.Effects;

/// <summary>Reads helm's release of Cilium, and compares the live objects with it.</summary>
internal sealed class CiliumFacts(ICluster kubernetes, KubernetesFacts api, FactStore latest, CiliumOwner named, TimeProvider time)
    : ObjectFacts(CiliumPlanner.Target, api, latest)
{
    public static CiliumFacts For(RunContext run) =>
        new(run.Kubernetes, KubernetesFacts.For(run), run.Facts, run.Wanted.Spec.Cilium.Owner, run.Ports.Time);

    /// <summary>
    /// Returns the latest helm revision. If another tool manages Cilium, derives the release from the live objects instead.
    /// </summary>
    /// <param name="named">The owner that the spec declares in <c>cilium.owner</c>.</param>
    public static async Task<ReleaseObservation?> FindReleaseAsync(
        ICluster kubernetes,
        CiliumOwner named,
        CancellationToken cancellationToken
    )
    {
        const string Space = CiliumPlanner.ReleaseNamespace;
        var recorded = await kubernetes.FindReleaseAsync(Space, CiliumPlanner.Release, cancellationToken);
        var agents = await kubernetes.GetAsync(new("apps/v1", "DaemonSet", Space, CiliumPlanner.Release), cancellationToken);
        if (ForeignRelease.FindOwner(named, recorded, agents) is not { } owner)
        {
            return recorded;
        }

        var config = await kubernetes.GetAsync(new("v1", "ConfigMap", Space, "cilium-config"), cancellationToken);
        return ForeignRelease.Describe(owner, recorded, agents, config);
    }

    /// <summary>Reads the release but skips the drift check, which needs one request per object.</summary>
    public async Task ObserveReleaseAsync(CancellationToken cancellationToken)
    {
        if (Latest.Cluster.ApiReady)
        {
            var release = await FindReleaseAsync(kubernetes, named, cancellationToken);
            Latest.Cluster = Latest.Cluster with { Release = release, IsHelmRunning = RunningHelm.MayRun(release, time.GetUtcNow()) };
            var daemonSets = Latest.Cluster.DeployedRelease is null
                ? await kubernetes.ObjectsAsync("apps/v1", "DaemonSet", cancellationToken)
                : [];
            Latest.Cluster = Latest.Cluster with
            {
                OtherNetworking = OtherNetworking.Find(daemonSets),
                HasReadyAgents = OtherNetworking.HasReadyAgents(daemonSets),
            };
        }
    }

    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        await ObserveReleaseAsync(cancellationToken);
        var objects = new List<Manifest>();
        var drift = await ReleaseComparison.FindDriftAsync(kubernetes, Latest.Cluster.Release, objects.Add, cancellationToken);
        var stalled = await FindStalledAsync(cancellationToken);
        Latest.Cluster = Latest.Cluster with
        {
            StalledNodes = stalled,
            ReleaseDrift = drift,
            Certificates = [.. objects.Where(live => live.Id.Kind == "Secret").Select(ReadCertificate).OfType<CertificateLife>()],
        };
    }

    private async Task<IReadOnlyList<string>> FindStalledAsync(CancellationToken cancellationToken)
    {
        var down = Latest.Cluster.LostNodes;
        if (down.Count == 0 || Latest.Cluster.DeployedRelease is null)
        {
            return [];
        }

        var workloads = await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken);
        var rolling = workloads
            .Where(set => AgentRollout.IsOfCilium(set) && set is { Current: false, TemplateGeneration: not null })
            .ToList();
        var pods = rolling.Count == 0 ? [] : await kubernetes.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "", cancellationToken);
        var stalled = rolling.Select(set => new AgentRollout(set, pods, down)).Where(set => set.IsStalled);
        return [.. stalled.SelectMany(set => set.Outdated).Select(pod => pod.Node).Distinct()];
    }

    private CertificateLife? ReadCertificate(Manifest secret)
    {
        var key = secret.Id.Name == HubbleCertificates.Authority ? "ca.crt" : "tls.crt";
        return CertificateLife.FromBase64(secret.Id.Name, secret.Content["data"]?[key]?.ToString(), time.GetUtcNow());
    }
}
