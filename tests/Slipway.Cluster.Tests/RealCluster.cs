using Slipway.Cluster.Tests.Real;
using Slipway.Rehearsal.Clusters;

[assembly: Trait("Needs", "cluster")]

namespace Slipway.Cluster.Tests;

/// <summary>The one real Kubernetes of the tests.</summary>
public sealed class RealCluster : TestCluster
{
    private static readonly string[] s_standIns = ["cilium", "cilium-operator", "hubble-relay", "hubble-ui"];

    private readonly TemporaryFolder _programs = new();
    private RealKubernetes? _kubernetes;

    private protected override Task Running => _kubernetes!.Running;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await (_kubernetes?.DisposeAsync() ?? ValueTask.CompletedTask);
        _programs.Dispose();
    }

    internal string ReadOnNode(string node, string path) => HostOf(node).Read(path);

    /// <summary>Reads a file that the stand-ins for Agave share.</summary>
    internal string ReadChain(string file) => File.ReadAllText(_programs.At("chain", file));

    internal void WriteChain(string file, string text) => File.WriteAllText(_programs.At("chain", file), text);

    internal NodeHost HostOf(string node) => _kubernetes!.HostAt(Host.Nodes.Single(one => one.Name == node).Address);

    /// <inheritdoc cref="RealKubernetes.AddMachine"/>
    internal NodeHost AddMachine(int number) => _kubernetes!.AddMachine(number);

    /// <summary>Begins with the next request.</summary>
    internal AuditLog OpenAuditLog() => new(_programs.At(AuditLog.File));

    private protected override IRehearsalSite CreateSite() =>
        _kubernetes = new RealKubernetes(
            _programs.Path,
            Machines,
            [Image, NextImage, "slipway.invalid/sandbox:1", .. s_standIns.Select(name => $"slipway.invalid/stand-in/{name}:1.16.19")]
        );
}

[CollectionDefinition(nameof(RealCluster))]
public sealed class RealClusterCollection : ICollectionFixture<RealCluster>;
