using System.Text;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>Reset, upgrade, rollback, metadata.</content>
internal sealed partial class RehearsedNode
{
    private readonly HashSet<string> _images = [];
    private readonly HashSet<string> _podImages = [];
    private readonly Dictionary<string, string> _imported = [];
    private bool _lifecycleBusy;
    private RequiredNetwork? _wayIn;

    /// <summary>Lists the images of Talos' system containers, or of pods if <paramref name="isForPods"/> is true.</summary>
    public IReadOnlyList<string> ImageNames(bool isForPods = false)
    {
        lock (_simulation.Gate)
        {
            return [.. (isForPods ? _podImages : _images).Order(StringComparer.Ordinal)];
        }
    }

    /// <summary>Returns the duration of one step of an installer run.</summary>
    public TimeSpan LifecycleStep()
    {
        lock (_simulation.Gate)
        {
            return Takes(8, 20, "installer");
        }
    }

    /// <param name="graceful">
    /// True to leave etcd first. On Talos that hangs for the last member or a broken member; the simulation rejects the call instead.
    /// </param>
    /// <param name="labels">Partitions to wipe; empty wipes the whole system disk.</param>
    /// <param name="disks">
    /// Paths of other disks to wipe. They hold no simulated data, so the wipe is only recorded in the event ledger.
    /// </param>
    public string Reset(bool graceful, bool reboot, IReadOnlyList<string> labels, IReadOnlyCollection<string>? disks = null)
    {
        lock (_simulation.Gate)
        {
            if (labels.Except(SystemPartitions).FirstOrDefault() is { } missing)
            {
                throw new SimulatedRpcException(RefusalCode.Unknown, $"failed to reset: volume \"{missing}\" is not located");
            }

            var self = _etcd?.Members.Find(member => member.Node == this);
            if (graceful && IsControlPlane && (_etcd is not { HasQuorum: true } || self is null || _etcd.RefuseRemoval(self) is not null))
            {
                throw SimulatedRpcException.NotNow("graceful reset is not possible: etcd member can't leave the cluster");
            }

            var actor = NewActor("reset");
            Write(LedgerKind.Reset, string.Join(',', [.. labels.DefaultIfEmpty("all"), .. disks ?? []]));
            PublishSequence("reset", SequenceEvent.Types.Action.Start, actor);
            SetStage(MachineStage.Resetting, actor);
            PublishServicesStop(actor);
            After(Takes(10, 30, "reset"), () =>
            {
                Wipe(labels);
                if (graceful && self is not null)
                {
                    _etcd?.Remove(self);
                }

                Cluster?.Forget(this);
                GoDown("reset", reboot ? Takes(30, 120, "firmware") : null);
            });
            return actor;
        }
    }

    public void Rollback()
    {
        lock (_simulation.Gate)
        {
            if (!_disk.IsInstalled)
            {
                throw SimulatedRpcException.NotNow("system disk not found");
            }

            if (_disk.Previous is not { } previous)
            {
                throw new SimulatedRpcException(
                    RefusalCode.Unknown,
                    Info.Hardware.Bios ? "cannot rollback to \"\", label does not exist" : "previous UKI not found"
                );
            }

            _disk = _disk with
            {
                Talos = previous.Talos,
                Image = previous.Image,
                Entry = previous.Entry,
                Arguments = previous.Arguments,
                Extensions = previous.Extensions,
                Filter = previous.Filter,
                IsNew = previous.IsNew,
                // The two entries are swapped, so a second rollback undoes the first.
                Previous = _disk with
                {
                    Previous = null,
                },
            };
            Write(LedgerKind.Rollback, previous.Image ?? "");
            BeginReboot("rollback", "rollback", "");
        }
    }

    /// <summary>
    /// Handles the legacy Upgrade call, which installs the image and reboots. Unless forced, a control plane requires a running etcd that
    /// does not have exactly two members.
    /// </summary>
    public string UpgradeLegacy(string image, bool stage, bool force, bool powerCycle = false)
    {
        lock (_simulation.Gate)
        {
            if (!_disk.IsInstalled)
            {
                throw SimulatedRpcException.NotNow("Talos is not installed");
            }

            if (VersionOf(image) is null || !CanBeHad(image))
            {
                throw new SimulatedRpcException(RefusalCode.InvalidArgument, $"error validating installer image \"{image}\"");
            }

            if (!force && IsControlPlane && _etcd is null && Cluster is not { KubernetesBorn: true })
            {
                throw new SimulatedRpcException(RefusalCode.Unknown, "failed to acquire upgrade mutex: context deadline exceeded");
            }

            if (!force && IsControlPlane && _etcd is { Members.Count: 2 })
            {
                throw new SimulatedRpcException(
                    RefusalCode.Unknown,
                    "error validating etcd for upgrade: etcd cluster has 2 members, upgrade would break quorum"
                );
            }

            var actor = NewActor("upgrade");
            PublishSequence(stage ? "stageUpgrade" : "upgrade", SequenceEvent.Types.Action.Start, actor);
            SetStage(MachineStage.Upgrading, actor);
            After(Takes(30, 60, "upgrade"), () =>
            {
                if (TrySwitchImage(image, _active))
                {
                    BeginReboot("upgrade", "upgrade", actor, powerCycle);
                }
            });
            return actor;
        }
    }

    /// <summary>Checks the preconditions of a lifecycle call and rejects other lifecycle calls until the result is disposed.</summary>
    /// <param name="disk">Path of the disk to install to; null upgrades what is installed.</param>
    public IDisposable BeginLifecycle(string image, string? disk)
    {
        lock (_simulation.Gate)
        {
            if (_lifecycleBusy)
            {
                throw SimulatedRpcException.NotNow("another installation/upgrade is already in progress");
            }

            if (disk is null && !_disk.IsInstalled)
            {
                throw SimulatedRpcException.NotNow("machine is not installed");
            }

            if (image.Length == 0)
            {
                throw new SimulatedRpcException(RefusalCode.InvalidArgument, "image name is required");
            }

            if (disk is not null && _disk.IsInstalled)
            {
                throw new SimulatedRpcException(RefusalCode.AlreadyExists, "Talos is already installed");
            }

            if (disk is not null && DiskAt(disk) is null)
            {
                throw new SimulatedRpcException(
                    RefusalCode.InvalidArgument,
                    disk.Length == 0 ? "destination disk is required" : $"invalid disk path: lstat {disk}: no such file or directory"
                );
            }

            if (!_images.Contains(image))
            {
                throw new SimulatedRpcException(RefusalCode.NotFound, $"image \"{image}\" is not present in the containerd instance");
            }

            _lifecycleBusy = true;
            return new LifecycleLock(this);
        }
    }

    /// <returns>The installer's exit code. The gRPC call succeeds even if the installer fails.</returns>
    public int FinishLifecycle(string image, string? disk)
    {
        lock (_simulation.Gate)
        {
            if (_simulation.FaultOn(FaultKind.DiskFull, Info.Name) is not null || VersionOf(image) is null || _disk.IsHalfInstalled)
            {
                Write(LedgerKind.Fault, "installer failed");
                return 1;
            }

            if (disk is null)
            {
                return TrySwitchImage(image, null) ? 0 : 1;
            }

            InstallTo(DiskAt(disk)!, image, null);
            return 0;
        }
    }

    public void AddImage(string reference)
    {
        lock (_simulation.Gate)
        {
            if (!CanBeHad(reference))
            {
                throw new SimulatedRpcException(RefusalCode.NotFound, $"failed to resolve image \"{reference}\": schematic not found");
            }

            _images.Add(reference);
        }
    }

    public bool HasImage(string reference, bool isForPods)
    {
        lock (_simulation.Gate)
        {
            return (isForPods ? _podImages : _images).Contains(reference);
        }
    }

    /// <summary>Pre-pulls an image. Talos' system containers and pods have separate image stores.</summary>
    public void Prefetch(string reference, bool isForPods)
    {
        lock (_simulation.Gate)
        {
            if (!CanBeHad(reference) || Has(Misconfiguration.NoKubernetesImage))
            {
                throw new SimulatedRpcException(
                    RefusalCode.NotFound,
                    $"error pulling image: failed to resolve reference \"{reference}\": not found"
                );
            }

            (isForPods ? _podImages : _images).Add(reference);
            Write(LedgerKind.ImagePulled, reference);
        }
    }

    /// <param name="name">The image name. An existing image with this name is replaced.</param>
    /// <param name="digest">The digest of the imported archive.</param>
    public void ImportImage(string name, string digest)
    {
        lock (_simulation.Gate)
        {
            _images.Add(name);
            _imported[name] = digest;
            Write(LedgerKind.ImageImported, name);
        }
    }

    public bool RemoveImage(string reference)
    {
        lock (_simulation.Gate)
        {
            return _images.Remove(reference);
        }
    }

    public void WriteMeta(uint key, ReadOnlySpan<byte> value)
    {
        lock (_simulation.Gate)
        {
            if (key > byte.MaxValue)
            {
                throw new SimulatedRpcException(RefusalCode.InvalidArgument, "key must be a uint8");
            }

            _disk = _disk with { Meta = new Dictionary<uint, string>(_disk.Meta) { [key] = Encoding.UTF8.GetString(value) } };
            Write(LedgerKind.MetaWritten, $"0x{key:x2}");
            Changed(ResourceTypes.MetaKey);
        }
    }

    public void DeleteMeta(uint key)
    {
        lock (_simulation.Gate)
        {
            var meta = new Dictionary<uint, string>(_disk.Meta);
            if (!meta.Remove(key))
            {
                throw new SimulatedRpcException(RefusalCode.NotFound, "key not found");
            }

            _disk = _disk with { Meta = meta };
            Changed(ResourceTypes.MetaKey);
        }
    }

    private bool TrySwitchImage(string image, NodeConfig? config)
    {
        if (StrikesOnce(Misconfiguration.PowerCutInUpgrade))
        {
            // The power cut interrupts the installer after it has removed the fallback boot entry, but before it changes the default entry.
            _disk = _disk with { Previous = null };
            GoDown("power cut", TimeSpan.FromMinutes(1));
            return false;
        }

        _disk = _disk with
        {
            Image = image,
            Entry = EntryFor(VersionOf(image) ?? Traits.Version, _disk.Entry),
            IsNew = true,
            Talos = VersionOf(image),
            Arguments = ArgumentsOf(image, config),
            Extensions = Has(Misconfiguration.ExtensionsDropped) ? [] : ExtensionsIn(image),
            Filter = FilterIn(image),
            Previous = _disk with { Previous = null },
        };
        Write(LedgerKind.Upgraded, image);
        return true;
    }

    /// <summary>Writes the image to the disk without rebooting or affecting the running system.</summary>
    private void InstallTo(DiskHardware disk, string image, NodeConfig? config)
    {
        _disk = _disk with
        {
            System = disk,
            Image = image,
            Entry = EntryFor(VersionOf(image) ?? Traits.Version, null),
            Talos = VersionOf(image) ?? Traits.Version,
            Arguments = ArgumentsOf(image, config),
            Extensions = ExtensionsIn(image),
            Filter = FilterIn(image),
            Config = (config ?? Persistent)?.Text,
        };
        Write(LedgerKind.Installed, image);
        Changed(ResourceTypes.SystemDisk);
    }

    private DiskHardware? DiskAt(string path) => Info.Hardware.Disks.FirstOrDefault(disk => disk.Path == path);

    private void Wipe(IReadOnlyList<string> labels)
    {
        // If the machine has moved from its DHCP lease to a static address, DHCP is known to work and needs no check.
        _wayIn = Info.Address.Equals(Info.Lease) ? RequiredNetwork.FindNeeded(this) : null;
        Volumes.Wipe(partition => labels.Count == 0 ? partition.Device == _disk.System?.Device : labels.Contains(partition.Label));
        if (labels.Count == 0)
        {
            _disk = new NodeDisk();
            return;
        }

        var etcdPartition = SystemPartitions.Contains("ETCD") ? "ETCD" : "EPHEMERAL";
        _disk = _disk with
        {
            Config = labels.Contains("STATE") ? null : _disk.Config,
            Etcd = labels.Contains(etcdPartition) ? null : _disk.Etcd,
            EtcdSnapshot = labels.Contains("EPHEMERAL") ? null : _disk.EtcdSnapshot,
            Meta = labels.Contains("META") ? new Dictionary<uint, string>() : _disk.Meta,
        };
    }

    private sealed class LifecycleLock(RehearsedNode node) : IDisposable
    {
        public void Dispose()
        {
            lock (node._simulation.Gate)
            {
                node._lifecycleBusy = false;
            }
        }
    }
}
