using Google.Protobuf;
using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;

namespace Slipway.Talos.Api;

/// <summary>
/// Calls that reboot, install, upgrade or wipe a machine. Unless documented, they do not cordon the node or protect etcd's quorum.
/// </summary>
public sealed class LifecycleApi(TalosConnection connection)
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";

    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);
    private readonly Wire.Machine.LifecycleService.LifecycleServiceClient _lifecycle = new(connection.Invoker);
    private readonly NodeResources _facts = new(new ResourceState(connection));
    private readonly FilesApi _files = new(connection);

    /// <summary>
    /// Returns the boot id, which changes at each boot. Before Talos 1.14 it is read from a file that requires os:admin, and is null
    /// without that role.
    /// </summary>
    public async Task<string?> BootIdAsync(CancellationToken cancellationToken) =>
        await _facts.BootIdAsync(cancellationToken)
        ?? (await _files.TryReadLineAsync(BootIdFile, cancellationToken) is { Length: > 0 } read ? read : null);

    /// <summary>Reboots without cordoning or draining. The reboot is complete when the node has a new boot id.</summary>
    public async Task<RebootTicket> RebootAsync(bool powerCycle, CancellationToken cancellationToken)
    {
        var before = await BootIdAsync(cancellationToken);
        var request = new Wire.Machine.RebootRequest
        {
            Mode = powerCycle ? Wire.Machine.RebootRequest.Types.Mode.Powercycle : Wire.Machine.RebootRequest.Types.Mode.Default,
        };
        var answer = (await _machine.RebootAsync(request, cancellationToken: cancellationToken)).Messages.Only(connection, "Reboot");
        return new RebootTicket(answer.ActorId, before);
    }

    /// <returns>The actor id of the events that follow.</returns>
    public async Task<string> ResetAsync(ResetOptions options, CancellationToken cancellationToken)
    {
        var request = new Wire.Machine.ResetRequest
        {
            Graceful = options.Graceful,
            Reboot = options.Reboot,
            SystemPartitionsToWipe =
            {
                options.Partitions.Select(label => new Wire.Machine.ResetPartitionSpec { Label = label, Wipe = true }),
            },
            Mode = Wire.Machine.ResetRequest.Types.WipeMode.SystemDisk,
        };
        return (await _machine.ResetAsync(request, cancellationToken: cancellationToken)).Messages.Only(connection, "Reset").ActorId;
    }

    /// <summary>Reboots into the other boot entry: the system from before the last upgrade, or from before the last rollback.</summary>
    public async Task RollbackAsync(CancellationToken cancellationToken) =>
        _ = await _machine.RollbackAsync(new Wire.Machine.RollbackRequest(), cancellationToken: cancellationToken);

    /// <summary>The upgrade call for Talos 1.12 and older. The node checks etcd, drains itself, installs the image and reboots.</summary>
    /// <param name="force">Skips the checks of etcd.</param>
    /// <returns>The actor id of the events that follow.</returns>
    public Task<string> LegacyUpgradeAsync(string image, bool stage, bool force, CancellationToken cancellationToken) =>
        LegacyUpgradeAsync(image, stage, force, powerCycle: false, cancellationToken);

    internal async Task<string> LegacyUpgradeAsync(
        string image,
        bool stage,
        bool force,
        bool powerCycle,
        CancellationToken cancellationToken
    )
    {
        // Do not set Preserve: an upgrade always keeps the data, and from Talos 1.12 that field skips the etcd checks (v1alpha1_server.go).
        var request = new Wire.Machine.UpgradeRequest
        {
            Image = image,
            Stage = stage,
            Force = force,
            RebootMode = powerCycle
                ? Wire.Machine.UpgradeRequest.Types.RebootMode.Powercycle
                : Wire.Machine.UpgradeRequest.Types.RebootMode.Default,
        };
        return (await _machine.UpgradeAsync(request, cancellationToken: cancellationToken)).Messages.Only(connection, "Upgrade").ActorId;
    }

    /// <summary>
    /// Since 1.13: runs the installer of an image that is already on the node (see <see cref="ImagesApi.PullAsync"/>). It does
    /// not check etcd, does not drain and does not reboot.
    /// </summary>
    /// <param name="progress">Called for each line that the installer prints.</param>
    /// <exception cref="SlipwayException">Also thrown when the call succeeded but the installer failed.</exception>
    public async Task UpgradeAsync(string image, Action<string> progress, CancellationToken cancellationToken)
    {
        using var call = _lifecycle.Upgrade(
            new Wire.Machine.LifecycleServiceUpgradeRequest
            {
                Containerd = ImagesApi.System,
                Source = new() { ImageName = image },
            },
            cancellationToken: cancellationToken
        );
        await FollowAsync("Upgrade", call.ResponseStream, answer => answer.Progress, progress, cancellationToken);
    }

    /// <summary>Since 1.13: installs Talos on a disk of a node that booted from other media.</summary>
    /// <inheritdoc cref="UpgradeAsync"/>
    public async Task InstallAsync(string image, string disk, Action<string> progress, CancellationToken cancellationToken)
    {
        var request = new Wire.Machine.LifecycleServiceInstallRequest
        {
            Containerd = ImagesApi.System,
            Source = new() { ImageName = image },
            Destination = new() { Disk = disk },
        };
        using var call = _lifecycle.Install(request, cancellationToken: cancellationToken);
        await FollowAsync("Install", call.ResponseStream, answer => answer.Progress, progress, cancellationToken);
    }

    /// <param name="key">The META key. Keys 12 to 14 are reserved for users (Talos: pkg/machinery/meta/constants.go).</param>
    public async Task MetaWriteAsync(uint key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
        _ = await _machine.MetaWriteAsync(
            new Wire.Machine.MetaWriteRequest { Key = key, Value = ByteString.CopyFrom(value.Span) },
            cancellationToken: cancellationToken
        );

    /// <exception cref="SlipwayException">NotFound: there is no such key.</exception>
    internal async Task MetaDeleteAsync(uint key, CancellationToken cancellationToken) =>
        _ = await _machine.MetaDeleteAsync(new Wire.Machine.MetaDeleteRequest { Key = key }, cancellationToken: cancellationToken);

    private async Task FollowAsync<T>(
        string call,
        IAsyncStreamReader<T> answers,
        Func<T, Wire.Machine.LifecycleServiceInstallProgress?> part,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        int? exitCode = null;
        var last = "";
        await foreach (var answer in answers.ReadAllAsync(cancellationToken))
        {
            switch (part(answer))
            {
                case { ResponseCase: Wire.Machine.LifecycleServiceInstallProgress.ResponseOneofCase.Message } line:
                    last = line.Message;
                    progress(last);
                    break;
                case { ResponseCase: Wire.Machine.LifecycleServiceInstallProgress.ResponseOneofCase.ExitCode } end:
                    exitCode = end.ExitCode;
                    break;
            }
        }

        // The call succeeds even when the installer fails.
        if (exitCode != 0)
        {
            var found = exitCode is { } code ? $"exit code {code}" : "no exit code";
            throw new SlipwayException(
                FailureReason.Rejected,
                $"{connection.Target}: {call} failed: the installer returned {found}; last output: {last}"
            )
            {
                Node = connection.Target.Name,
                Expected = "exit code 0",
                Found = found,
            };
        }
    }
}

/// <summary>Data for detecting that a reboot has happened.</summary>
/// <param name="ActorId">Id of the events caused by the call.</param>
/// <param name="BootIdBefore">Null when unknown.</param>
public sealed record RebootTicket(string ActorId, string? BootIdBefore);
