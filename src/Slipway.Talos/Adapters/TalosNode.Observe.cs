using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Talos.Tls;

namespace Slipway.Talos.Adapters;

internal sealed partial class TalosNode
{
    /// <summary>The last config that passed validation. Cached because a node nearly always reports the same config again.</summary>
    private Sensitive? _readable;

    /// <summary>The last full observation of a node that had finished booting. Its image and processors stay until the next boot.</summary>
    private NodeObservation? _booted;

    public async Task<NodeObservation> ObserveAsync(ObservationDepth depth, CancellationToken cancellationToken)
    {
        // Each attempt at an unreachable address costs a timeout, so try the DHCP address first if the machine was last seen there.
        var leased = connections.Lease is { } last ? await ObserveLeaseAsync(last, cancellationToken) : null;
        if (leased is not { IsBlank: true })
        {
            connections.Lease = null;
            var seen = await ObserveAddressAsync(depth, cancellationToken);
            if (!seen.IsSilent || Spec.MaintenanceAddress is not { } lease)
            {
                return seen;
            }

            leased ??= await ObserveLeaseAsync(lease, cancellationToken);
            if (!leased.IsBlank)
            {
                return seen with { OtherAtLease = leased.OtherAtLease, LeaseFailure = leased.Failure };
            }
        }

        connections.Lease = leased.Lease;
        connections.LastWasMaintenance = true;
        return leased;
    }

    /// <summary>
    /// Observes the machine at a DHCP address. The observation is always full, because only the hardware identifiers show which machine it
    /// is.
    /// </summary>
    private async Task<NodeObservation> ObserveLeaseAsync(string lease, CancellationToken cancellationToken)
    {
        using var anybody = connections.ToBlank(lease, fingerprint: null);
        try
        {
            return MaintenanceAddressCheck.Judge(Spec, await ObserveAsync(anybody, ObservationDepth.Full, cancellationToken));
        }
        catch (SlipwayException error)
        {
            return Away(error);
        }
    }

    private async Task<NodeObservation> ObserveAddressAsync(ObservationDepth depth, CancellationToken cancellationToken)
    {
        SlipwayException? first = null;
        foreach (var maintenance in new[] { connections.LastWasMaintenance, !connections.LastWasMaintenance })
        {
            try
            {
                var seen = await ObserveAsync(maintenance, depth, cancellationToken);
                connections.LastWasMaintenance = maintenance;
                return seen;
            }
            catch (SlipwayException error) when (first is null && IsOtherMode(error, maintenance))
            {
                first = error;
            }
            catch (SlipwayException error)
            {
                return await ExplainAsync(PickSpecificError(first, error), Stranger(first) ?? Stranger(error), cancellationToken);
            }
        }

        return await ExplainAsync(first!, Stranger(first), cancellationToken);
    }

    private async Task<NodeObservation> ObserveAsync(bool maintenance, ObservationDepth depth, CancellationToken cancellationToken)
    {
        var reused = connections.FindUsed(maintenance);
        try
        {
            return await QueryAsync(maintenance, current => ObserveAsync(current, depth, cancellationToken), cancellationToken);
        }
        catch (SlipwayException error) when (reused is not null && error is { Reason: FailureReason.Unreachable, IsLate: false })
        {
            // The node may have restarted since the last call. A stale connection is detected only on use, so retry with a new one.
            connections.Drop(reused, timedOut: false);
            return await QueryAsync(maintenance, current => ObserveAsync(current, depth, cancellationToken), cancellationToken);
        }
    }

    /// <summary>
    /// Builds the observation of a node that could not be read. After a fingerprint mismatch, reconnects without checking the fingerprint.
    /// A machine that then demands a client certificate is reported as belonging to another cluster; otherwise the machine's actual
    /// fingerprint is reported.
    /// </summary>
    /// <param name="stranger">The error about a certificate from another CA, if any.</param>
    private async Task<NodeObservation> ExplainAsync(
        SlipwayException error,
        SlipwayException? stranger,
        CancellationToken cancellationToken
    )
    {
        if (RpcFailures.TlsReason(error) != TlsFailure.WrongFingerprint)
        {
            return RpcFailures.TlsReason(error) == TlsFailure.CertificateRequired ? OfOtherCluster(error, error.Reason) : Away(error);
        }

        using var anybody = connections.ToOwnerOf(fingerprint: null);
        try
        {
            await new SystemApi(anybody).VersionAsync(cancellationToken);
        }
        catch (SlipwayException failure) when (failure.Reason == FailureReason.MaintenanceMode)
        {
            // Up to 1.12 a machine in maintenance mode does not report its version.
        }
        catch (SlipwayException failure)
        {
            // Only machines in maintenance mode have a fingerprint to compare.
            return RpcFailures.TlsReason(failure) == TlsFailure.CertificateRequired
                ? OfOtherCluster(stranger ?? failure, error.Reason)
                : Away(error);
        }

        return Away(error) with
        {
            Fingerprint = anybody.Fingerprint,
        };
    }

    /// <summary>
    /// Picks the more specific of the two connection errors, or combines them: the node may have neither a certificate of this cluster
    /// nor the expected fingerprint.
    /// </summary>
    private SlipwayException PickSpecificError(SlipwayException? first, SlipwayException second) =>
        (first is null ? null : RpcFailures.TlsReason(first), RpcFailures.TlsReason(second)) switch
        {
            (TlsFailure.NotOurCa, TlsFailure.WrongFingerprint) => Neither(first!, second),
            (TlsFailure.WrongFingerprint, TlsFailure.NotOurCa) => Neither(second, first!),
            (not null, TlsFailure.NotOurCa) => first!,
            _ => second,
        };

    private SlipwayException Neither(SlipwayException ca, SlipwayException fingerprint) =>
        new(FailureReason.UntrustedPeer, $"{fingerprint.Message}; it is also not a node of this cluster: {ca.Found}", fingerprint)
        {
            Node = Spec.Name,
            Found = fingerprint.Found,
            Hint = fingerprint.Hint,
        };

    private async Task<NodeObservation> ObserveAsync(
        TalosConnection connection,
        ObservationDepth depth,
        CancellationToken cancellationToken
    )
    {
        var facts = new NodeResources(new ResourceState(connection));
        // Read the version first, which also shows whether the node responds.
        var version = await VersionAsync(connection, facts, cancellationToken);
        connection.Talos = version;
        // Read the boot's id before its stage, so that the stage cannot belong to an earlier boot.
        var bootId =
            depth == ObservationDepth.Full && !connection.IsMaintenance
                ? await new LifecycleApi(connection).BootIdAsync(cancellationToken)
                : null;
        var status = await facts.StatusAsync(cancellationToken);
        var seen = new NodeObservation
        {
            Name = connection.Target.Name,
            Mode = connection.IsMaintenance ? NodeMode.Maintenance : NodeMode.Configured,
            Talos = version,
            BootId = bootId,
            Stage = status?.Stage ?? NodeStage.Unknown,
            Ready = status?.Ready ?? false,
            Unmet = status?.Unmet ?? [],
            Fingerprint = connection.Target.Node is null ? connection.Fingerprint : null,
            Endpoint = connection.Target.Node is null ? null : connection.Target.Host,
        };
        return depth == ObservationDepth.Full ? await CompleteAsync(seen, connection, facts, cancellationToken) : seen;
    }

    private async Task<NodeObservation> CompleteAsync(
        NodeObservation seen,
        TalosConnection connection,
        NodeResources facts,
        CancellationToken cancellationToken
    )
    {
        var earlier = seen.BootId is not null && _booted is { } booted && booted.BootId == seen.BootId ? booted : null;
        var system = facts.SystemAsync(cancellationToken);
        var processors = earlier is null ? facts.ProcessorsAsync(cancellationToken) : Task.FromResult((earlier.Threads, earlier.Cores));
        var links = facts.LinksAsync(cancellationToken);
        var addresses = facts.AddressesAsync(cancellationToken);
        var disks = new HardwareApi(connection).DisksAsync(cancellationToken);
        var contents = facts.DiskContentsAsync(cancellationToken);
        var resources = facts.DisksAsync(cancellationToken);
        var network = new ResourceState(connection).FindAsync(CosiKinds.NetworkKey, cancellationToken);
        var servers = facts.ProvidedServersAsync(cancellationToken);
        await Task.WhenAll(system, processors, links, addresses, disks, contents, resources, network, servers);
        seen = seen with
        {
            NetworkKey = (await network)?.Text("value"),
            ProvidedServers = await servers,
            Uuid = (await system)?.Uuid,
            Serial = (await system)?.Serial,
            IsRehearsed = (await system)?.Manufacturer == NodeObservation.RehearsalManufacturer,
            Threads = (await processors).Threads,
            Cores = (await processors).Cores,
            Macs =
            [
                .. (await links)
                    .Where(link => link.IsPhysical)
                    .Select(link => link.PermanentMac ?? link.Mac)
                    .Where(mac => mac.Length > 0)
                    .Distinct(),
            ],
            Links = [.. (await links).Where(link => link.Name != "lo").Select(link => ToObservation(link, addresses.Result))],
            // Skip loop devices, on which Talos mounts its root file system and extensions.
            Disks =
            [
                .. (await disks)
                    .Where(disk => !disk.Device.StartsWith("/dev/loop", StringComparison.Ordinal))
                    .Select(disk => disk with { Content = contents.Result.GetValueOrDefault(disk.Device) })
                    .Select(disk => resources.Result.TryGetValue(disk.Device, out var resource) ? Complete(disk, resource) : disk),
            ],
        };
        if (connection.IsMaintenance)
        {
            seen = seen with { SecureBoot = (await facts.SecurityAsync(cancellationToken))?.SecureBoot };
            var running = await new BootFacts(connection).ReadAsync(cancellationToken);
            return seen.Disks.Any(disk => disk.IsSystemDisk) ? seen with { Boot = running } : seen with { BootMedium = running };
        }

        seen = await AddConfiguredFactsAsync(seen, earlier?.Boot, connection, facts, cancellationToken);
        _booted = seen.Stage == NodeStage.Running ? seen : null;
        return seen;
    }

    /// <summary>Adds the facts that a node in maintenance mode does not have.</summary>
    /// <param name="image">What was read earlier in this boot; null to read it now.</param>
    private async Task<NodeObservation> AddConfiguredFactsAsync(
        NodeObservation seen,
        BootObservation? image,
        TalosConnection connection,
        NodeResources facts,
        CancellationToken cancellationToken
    )
    {
        var type = facts.MachineTypeAsync(cancellationToken);
        var hostname = facts.HostnameAsync(cancellationToken);
        var config = facts.ConfigAsync(cancellationToken);
        var active = facts.ActiveConfigAsync(cancellationToken);
        var member = facts.EtcdMemberIdAsync(cancellationToken);
        var time = facts.TimeSyncedAsync(cancellationToken);
        var install = facts.InstallFailureAsync(cancellationToken);
        var boot = new BootFacts(connection);
        var booted = image is null ? boot.ReadAsync(cancellationToken) : boot.RefreshAsync(image, cancellationToken);
        await Task.WhenAll(type, hostname, config, active, member, time, install, booted);
        seen = seen with
        {
            MachineType = await type,
            Hostname = await hostname,
            Config = Checked(connection, await config),
            ActiveConfig = (await active)?.Reveal() == (await config)?.Reveal() ? null : Checked(connection, await active),
            EtcdMemberId = await member,
            TimeSynced = await time,
            InstallFailure = await install,
            Boot = await booted,
        };
        return seen.HasFilterExtension ? await WithFilterAsync(seen, connection, cancellationToken) : seen;
    }

    private static LinkObservation ToObservation(LinkStatusView link, IReadOnlyList<AddressStatusView> addresses) =>
        new(
            link.Name,
            link.Mac,
            link.Mtu,
            link.Up,
            link.Driver,
            link.SpeedMbit,
            [.. addresses.Where(address => address.Link == link.Name).Select(address => address.Address)]
        )
        {
            IsPhysical = link.IsPhysical,
            PermanentMac = link.PermanentMac,
            AltNames = link.AltNames,
            BusPath = link.BusPath,
            Kind = link.Kind,
            Index = link.Index,
            ParentIndex = link.ParentIndex,
            MasterIndex = link.MasterIndex,
            VlanId = link.VlanId,
            Bond = link.Bond,
        };

    /// <summary>
    /// Adds the packet filter's state. The status file is read before the services, so that a stopped service is never paired with the
    /// status of an agent that started later.
    /// </summary>
    private static async Task<NodeObservation> WithFilterAsync(
        NodeObservation seen,
        TalosConnection connection,
        CancellationToken cancellationToken
    )
    {
        var status = await FilterStatusReading.ReadAsync(
            () => OrNull(() => ReadClockAsync(connection, cancellationToken)),
            () => ReadAsync(new FilesApi(connection), FilterExtension.StatusFile, cancellationToken),
            known: null
        );
        var services = await OrNull(async () => await ServicesAsync(connection, cancellationToken)) ?? [];
        return seen with
        {
            FilterAgent = status.Summarize(),
            // Ignore other stages, because a node that is shutting down stops all its services.
            IsFilterStopped = seen.Stage is NodeStage.Running or NodeStage.Booting && services.Any(FilterJudge.NeedsStart),
        };
    }

    private static DiskObservation Complete(DiskObservation disk, CosiResource resource) =>
        disk with
        {
            IsUsb = disk.IsUsb || resource.Text("transport") == "usb",
            Symlinks = resource.Texts("symlinks"),
            Members = [.. resource.Texts("secondary_disks").Distinct().Select(id => $"/dev/{id}")],
        };

    /// <summary>
    /// Returns the config, or throws if it cannot be parsed. The node is then reported as unreachable, and the other nodes are still
    /// checked.
    /// </summary>
    private Sensitive? Checked(TalosConnection connection, Sensitive? config)
    {
        if (config is null)
        {
            return null;
        }

        // Return the same object for the same text, because the planners keep what they have parsed with that object.
        if (_readable is { } known && known.Reveal() == config.Reveal())
        {
            return known;
        }

        if (ReportedConfig.Problem(config.Reveal()) is not { } problem)
        {
            return _readable = config;
        }

        throw new SlipwayException(FailureReason.UntrustedPeer, $"{connection.Target}: its machine config cannot be read: {problem}")
        {
            Node = connection.Target.Name,
        };
    }

    /// <summary>
    /// Reads the Talos version. Falls back to the node's resources, because maintenance mode lacks the Version call up to Talos 1.12.
    /// </summary>
    private static async Task<ReleaseVersion?> VersionAsync(
        TalosConnection connection,
        NodeResources facts,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await new SystemApi(connection).VersionAsync(cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.MaintenanceMode)
        {
            return await facts.VersionAsync(cancellationToken);
        }
    }

    private static SlipwayException? Stranger(SlipwayException? error) =>
        error is not null && RpcFailures.TlsReason(error) == TlsFailure.NotOurCa ? error : null;

    private NodeObservation OfOtherCluster(SlipwayException error, FailureReason reason)
    {
        var away = Away(error);
        return away with { Failure = away.Failure! with { Reason = reason, IsOfOtherCluster = true } };
    }

    private NodeObservation Away(SlipwayException error) =>
        new()
        {
            Name = Spec.Name,
            Mode = NodeMode.Unreachable,
            Failure = new NodeFailure(error.Reason, error.Hint is null ? error.Message : $"{error.Message}; {error.Hint}")
            {
                IsLate = error.IsLate,
            },
        };
}
