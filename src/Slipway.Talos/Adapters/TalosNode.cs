using System.Runtime.CompilerServices;
using System.Text;
using Slipway.Core.ControlPlane;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Talos.Tls;

namespace Slipway.Talos.Adapters;

/// <summary>Implements ITalosNode for one Talos node.</summary>
internal sealed partial class TalosNode(NodeSpec spec, NodeConnections connections) : ITalosNode, IDisposable
{
    public NodeSpec Spec { get; } = spec;

    private bool PowerCycles => Spec.RebootMode == RebootMode.Powercycle;

    public void Disconnect() => connections.Close();

    public async Task<ApplyOutcome> ApplyConfigurationAsync(ApplyRequest request, CancellationToken cancellationToken)
    {
        // Refuse a config that Slipway could not read back. Rendered configs are checked before planning, but the packet filter's emergency
        // switch and rollbacks bypass that check.
        if (ReportedConfig.FindExcess(request.Config.Reveal()) is { } excess)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{Spec.Name}: its config was not sent: Slipway could not read it back")
            {
                Node = Spec.Name,
                Found = excess,
                Hint = "make the node's patches and base config smaller",
            };
        }

        if (!request.Maintenance && Spec.Role != NodeRole.ControlPlane)
        {
            return await CallAsync(maintenance: false, connection => ApplyAsync(connection, request, cancellationToken), cancellationToken);
        }

        // Use a new connection that checks the fingerprint: the existing one may have reconnected to another machine.
        using var proven = request.Maintenance
            ? connections.ToOwnerOf(
                request.Fingerprint ?? throw new ArgumentException("sending a config needs the fingerprint of the machine", nameof(request))
            )
            : await connections.ToControlPlaneAsync(cancellationToken);
        return await ApplyAsync(proven, request, cancellationToken);
    }

    private async Task<ApplyOutcome> ApplyAsync(TalosConnection connection, ApplyRequest request, CancellationToken cancellationToken)
    {
        var mode = request.Mode switch
        {
            ApplyMode.NoReboot => ConfigurationMode.NoReboot,
            ApplyMode.Staged => ConfigurationMode.Staged,
            ApplyMode.Try => ConfigurationMode.Try,
            _ => ConfigurationMode.Auto,
        };
        var applied = await new ConfigurationApi(connection).ApplyAsync(
            request.Config,
            mode,
            request.DryRun,
            request.TryTimeout,
            cancellationToken
        );
        if (!request.DryRun)
        {
            // From now on the node uses the cluster's certificates.
            connections.LastWasMaintenance = false;
        }

        return new ApplyOutcome(applied.Mode == ConfigurationMode.Reboot && !request.DryRun, applied.Warnings, applied.Details);
    }

    public Task BootstrapEtcdAsync(CancellationToken cancellationToken) =>
        StartEtcdAsync(etcd => etcd.BootstrapAsync(cancellationToken), cancellationToken);

    public Task EtcdRecoverAsync(Stream snapshot, CancellationToken cancellationToken) =>
        StartEtcdAsync(etcd => etcd.RecoverAsync(snapshot, cancellationToken), cancellationToken);

    private Task<bool> StartEtcdAsync(Func<EtcdApi, Task> start, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            async connection =>
            {
                try
                {
                    await start(new EtcdApi(connection));
                    return true;
                }
                catch (SlipwayException error) when (error.Reason == FailureReason.NotSupported)
                {
                    // This error is permanent for a worker, but temporary for a node that does not know its role yet.
                    var type = await new NodeResources(new ResourceState(connection)).MachineTypeAsync(cancellationToken);
                    throw type == "worker"
                        ? new SlipwayException(
                            FailureReason.WrongNode,
                            $"{connection.Target}: Bootstrap failed: the node is a worker",
                            error
                        )
                        {
                            Node = Spec.Name,
                            Expected = "a control-plane node",
                            Found = "machine type worker",
                            Hint = "check the address: it may belong to another node",
                        }
                        : new SlipwayException(FailureReason.NotYet, error.Message, error)
                        {
                            Node = Spec.Name,
                            Found = error.Found,
                            Hint = "try again later",
                        };
                }
            },
            cancellationToken
        );

    public Task<EtcdStatus> EtcdStatusAsync(CancellationToken cancellationToken) =>
        QueryEtcdAsync(etcd => etcd.StatusAsync(cancellationToken), cancellationToken);

    public Task EtcdSnapshotAsync(Stream target, CancellationToken cancellationToken) =>
        OrderAsync(connection => new EtcdApi(connection).SnapshotAsync(target, cancellationToken), cancellationToken);

    public Task CopyFileAsync(string path, Stream target, CancellationToken cancellationToken) =>
        OrderAsync(connection => new FilesApi(connection).CopyAsync(path, target, cancellationToken), cancellationToken);

    public Task<IReadOnlyList<ControlPlanePod>> ControlPlanePodsAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            maintenance: false,
            connection => new ControlPlaneFacts(new ResourceState(connection)).PodsAsync(cancellationToken),
            cancellationToken
        );

    public Task<IReadOnlyList<EtcdMember>> EtcdMembersAsync(bool local, CancellationToken cancellationToken) =>
        QueryEtcdAsync(etcd => etcd.MembersAsync(local, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<VolumeObservation>?> VolumesAsync(CancellationToken cancellationToken) =>
        await QueryAsync(
            maintenance: false,
            connection => new NodeResources(new ResourceState(connection)).UserVolumesAsync(cancellationToken),
            cancellationToken
        );

    public Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            maintenance: false,
            connection => new NodeResources(new ResourceState(connection)).DiscoveredControlPlanesAsync(cancellationToken),
            cancellationToken
        );

    public Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        QueryAsync(
            maintenance: false,
            connection => new NodeResources(new ResourceState(connection)).DiscoveredAddressesAsync(hostname, cancellationToken),
            cancellationToken
        );

    public Task<IReadOnlyList<string>> PendingManifestsAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            maintenance: false,
            connection => new NodeResources(new ResourceState(connection)).PendingManifestsAsync(cancellationToken),
            cancellationToken
        );

    public Task RebootAsync(CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            connection => new LifecycleApi(connection).RebootAsync(PowerCycles, cancellationToken),
            cancellationToken
        );

    public Task WipeDataAsync(CancellationToken cancellationToken) => WipeAsync([], reboot: true, cancellationToken);

    public Task RollbackAsync(CancellationToken cancellationToken) =>
        OrderAsync(connection => new LifecycleApi(connection).RollbackAsync(cancellationToken), cancellationToken);

    public Task ResetAsync(CancellationToken cancellationToken) => WipeAsync(["STATE"], reboot: true, cancellationToken);

    public Task ResetAndPowerOffAsync(CancellationToken cancellationToken) => WipeAsync(["STATE"], reboot: false, cancellationToken);

    public async Task SetNetworkKeyAsync(string? value, CancellationToken cancellationToken)
    {
        // Talos: pkg/machinery/meta/constants.go, MetalNetworkPlatformConfig.
        const uint Key = 0x0a;
        try
        {
            await OrderAsync(
                connection =>
                    value is null
                        ? new LifecycleApi(connection).MetaDeleteAsync(Key, cancellationToken)
                        : new LifecycleApi(connection).MetaWriteAsync(Key, Encoding.UTF8.GetBytes(value), cancellationToken),
                cancellationToken
            );
        }
        catch (SlipwayException error) when (value is null && error.Reason == FailureReason.NotFound)
        {
            // An earlier call has already deleted the key.
        }
    }

    /// <param name="others">Labels of partitions to wipe in addition to the data partitions.</param>
    private Task<string> WipeAsync(IReadOnlyList<string> others, bool reboot, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            async connection =>
            {
                var data = await new NodeResources(new ResourceState(connection)).DataPartitionsAsync(cancellationToken);
                return await new LifecycleApi(connection).ResetAsync(
                    new ResetOptions
                    {
                        Graceful = false,
                        Reboot = reboot,
                        Partitions = [.. others, .. data],
                    },
                    cancellationToken
                );
            },
            cancellationToken
        );

    public Task EtcdLeaveAsync(CancellationToken cancellationToken) =>
        OrderAsync(connection => new EtcdApi(connection).LeaveAsync(cancellationToken), cancellationToken);

    public Task EtcdRemoveMemberAsync(ulong id, CancellationToken cancellationToken) =>
        OrderAsync(connection => new EtcdApi(connection).RemoveMemberAsync(id, cancellationToken), cancellationToken);

    public Task RestartKubeletAsync(CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            connection => new ServicesApi(connection).RestartAsync("kubelet", cancellationToken),
            cancellationToken
        );

    public Task<PulledImage> PullAsync(string image, Action<string> progress, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            async connection =>
            {
                // Since 1.13 ImageService and LifecycleService replace MachineService.Upgrade.
                if (!(await new SystemApi(connection).VersionAsync(cancellationToken)).IsAtLeast(1, 13))
                {
                    return new PulledImage(image, DoesTheRest: true);
                }

                progress($"pulling {image}");
                return new PulledImage(
                    await new ImagesApi(connection).PullAsync(image, (_, _, _) => { }, cancellationToken),
                    DoesTheRest: false
                );
            },
            cancellationToken
        );

    public Task PrefetchAsync(string image, ImageStore store, CancellationToken cancellationToken) =>
        OrderAsync(connection => new ImagesApi(connection).PrefetchAsync(image, store, cancellationToken), cancellationToken);

    public Task<PulledImage> ImportAsync(Stream archive, CancellationToken cancellationToken) =>
        CallAsync(
            maintenance: false,
            async connection => new PulledImage(
                await new ImagesApi(connection).ImportAsync(archive, cancellationToken),
                DoesTheRest: false
            ),
            cancellationToken
        );

    public Task UpgradeAsync(PulledImage image, Action<string> progress, CancellationToken cancellationToken) =>
        OrderAsync(
            async connection =>
            {
                if (image.DoesTheRest)
                {
                    progress($"upgrade to {image.Reference}: the node installs, drains and reboots by itself");
                    // Talos' pre-upgrade check needs a running etcd, which a new cluster lacks. Skipping it is safe, because a node without
                    // a running etcd cannot break quorum.
                    var isOutsideEtcd =
                        await new NodeResources(new ResourceState(connection)).MachineTypeAsync(cancellationToken) == "controlplane"
                        && !(await ServicesAsync(connection, cancellationToken)).Any(service => service.IsRunningEtcd);
                    await new LifecycleApi(connection).LegacyUpgradeAsync(
                        image.Reference,
                        stage: false,
                        force: isOutsideEtcd,
                        PowerCycles,
                        cancellationToken
                    );
                }
                else
                {
                    await InstallAsync(connection, image.Reference, line => progress(line.Trim()), cancellationToken);
                }
            },
            cancellationToken
        );

    public async IAsyncEnumerable<StageObservation> WatchStageAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var maintenance in new[] { connections.LastWasMaintenance, !connections.LastWasMaintenance })
        {
            ResourceState state;
            try
            {
                state = new ResourceState(await connections.GetAsync(maintenance, cancellationToken));
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.Unreachable)
            {
                yield break;
            }

            await using var changes = state
                .WatchAsync(CosiKinds.MachineStatus, CosiKinds.MachineStatus.SingletonId, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            while (true)
            {
                try
                {
                    if (!await changes.MoveNextAsync())
                    {
                        yield break;
                    }
                }
                catch (SlipwayException error) when (IsOtherMode(error, maintenance))
                {
                    break;
                }
                catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
                {
                    yield break;
                }
                catch (ObjectDisposedException)
                {
                    // The connection was closed during the call; treat it like other connection errors.
                    yield break;
                }

                connections.LastWasMaintenance = maintenance;
                if (changes.Current is { Kind: CosiEventKind.Created or CosiEventKind.Updated, Resource: { } resource })
                {
                    var status = MachineStatusView.Parse(resource);
                    yield return new StageObservation(status.Stage, status.Ready, status.Unmet);
                }
            }
        }
    }

    public void Dispose() => connections.Dispose();

    /// <summary>
    /// Returns true if the error shows that the node is in the other mode: configured instead of in maintenance mode, or the reverse.
    /// </summary>
    private static bool IsOtherMode(SlipwayException error, bool maintenance) =>
        RpcFailures.TlsReason(error) switch
        {
            TlsFailure.NotOurCa => !maintenance,
            // These errors mean that the node has left maintenance mode: it has a new key and requires a client certificate.
            TlsFailure.CertificateRequired or TlsFailure.RefusedByPeer or TlsFailure.WrongFingerprint => maintenance,
            _ => false,
        };

    /// <summary>
    /// Runs an etcd query. If it fails, reads the etcd service's state to distinguish a stopped etcd from a slow one, because Talos waits
    /// until the call's deadline in both cases. The state is also read after an error without a status code, which Talos returns until it
    /// has written etcd's certificates (internal/pkg/etcd).
    /// </summary>
    private Task<T> QueryEtcdAsync<T>(Func<EtcdApi, Task<T>> query, CancellationToken cancellationToken) =>
        QueryAsync(
            maintenance: false,
            async connection =>
            {
                try
                {
                    return await query(new EtcdApi(connection));
                }
                catch (SlipwayException error) when (error.Reason is FailureReason.TimedOut or FailureReason.Unknown)
                {
                    var etcd = (await ServicesAsync(connection, cancellationToken)).FirstOrDefault(service => service.Id == "etcd");
                    if (etcd?.State == "Running")
                    {
                        throw;
                    }

                    var words = etcd?.Failure ?? etcd?.LastEvent ?? etcd?.State ?? "the node is booting";
                    var found = etcd?.HasStopped() == true ? $"etcd is not running: {words}" : $"etcd is starting: {words}";
                    throw new SlipwayException(FailureReason.NotYet, $"{connection.Target}: {found}", error)
                    {
                        Node = Spec.Name,
                        Found = found,
                    };
                }
            },
            cancellationToken
        );
}
