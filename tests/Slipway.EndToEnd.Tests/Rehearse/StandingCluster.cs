using System.Diagnostics;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>One rehearsed cluster of five nodes that stands while several tests look at it.</summary>
public sealed class StandingCluster : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private Process? _rehearsal;

    internal string Folder => _folder.At("lab");

    internal string Kubeconfig => _folder.At("lab", ".slipway", "rehearsal", "kubeconfig");

    public async ValueTask InitializeAsync()
    {
        _rehearsal = SlipwayProcess.Launch(
            new SlipwayProcess.Start(),
            "rehearse",
            "--keep",
            "--dir",
            Folder,
            "--progress",
            "plain",
            "--secrets",
            SharedSecrets.File
        );
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(SlipwayProcess.Patience);
        while (await _rehearsal.StandardError.ReadLineAsync(patience.Token) is { } line)
        {
            if (line.Contains("Ctrl-C", StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail("the rehearsal ended instead of standing");
    }

    public async ValueTask DisposeAsync()
    {
        if (_rehearsal is not null)
        {
            _rehearsal.Kill(entireProcessTree: true);
            await _rehearsal.WaitForExitAsync(CancellationToken.None);
            _rehearsal.Dispose();
        }

        _folder.Dispose();
    }
}

[CollectionDefinition(nameof(StandingCluster))]
public sealed class StandingClusterCollection : ICollectionFixture<StandingCluster>;
