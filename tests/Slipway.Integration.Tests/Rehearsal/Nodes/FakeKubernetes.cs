using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Kubernetes;

namespace Slipway.Integration.Tests.Rehearsal.Nodes;

/// <summary>Keeps what the nodes told it; a test decides when a CNI runs.</summary>
internal sealed class FakeKubernetes : IRehearsedKubernetes
{
    public event Action<string, bool>? NodeReadyChanged;

    public List<KubernetesBootstrap> Births { get; } = [];

    public SortedSet<string> Registered { get; } = [];

    public bool Available { get; private set; }

    public void Start(KubernetesBootstrap birth) => Births.Add(birth);

    public void SetVersion(ReleaseVersion version) { }

    public void Register(RehearsedKubelet kubelet) => Registered.Add(kubelet.Name);

    public void SetUp(string node, bool up) { }

    public void SetAvailable(bool available) => Available = available;

    /// <summary>The content of etcd.</summary>
    public byte[]? Content { get; set; } = [1, 2, 3];

    public byte[] Snapshot() => Content ?? [];

    public void Restore(byte[]? content) => Content = content;

    public void CniRuns()
    {
        foreach (var node in Registered.ToList())
        {
            NodeReadyChanged?.Invoke(node, true);
        }
    }
}
