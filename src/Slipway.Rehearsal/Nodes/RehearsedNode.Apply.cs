using Slipway.Core.Configs;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Resources;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Nodes;

/// <content>Handles ApplyConfiguration as each Talos version does, both in maintenance mode and on a configured node.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>The default timeout of try mode (Talos constants.ConfigTryTimeout).</summary>
    private static readonly TimeSpan s_defaultTrial = TimeSpan.FromMinutes(1);

    private static readonly string[] s_networkKinds =
    [
        "LinkConfig",
        "LinkAliasConfig",
        "VLANConfig",
        "BondConfig",
        "BridgeConfig",
        "DHCPv4Config",
        "DHCPv6Config",
        "EthernetConfig",
        "ResolverConfig",
        "RoutingRuleConfig",
        "BlackholeRouteConfig",
        "VRFConfig",
        "NetworkDefaultActionConfig",
        "NetworkRuleConfig",
    ];

    private ITimer? _trial;
    private NodeConfig? _beforeTrial;
    private bool _cutOff;

    /// <param name="text">A whole multi-document config.</param>
    /// <param name="admin">True if the caller has the admin role, which the call requires outside maintenance mode.</param>
    public ApplyAnswer Apply(string text, ApplyMode mode, bool dryRun, TimeSpan? trial, bool admin)
    {
        lock (_simulation.Gate)
        {
            if (Api == NodeApiMode.Maintenance)
            {
                return ApplyInMaintenance(text, mode, dryRun);
            }

            if (!admin)
            {
                throw SimulatedRpcException.NotAuthorized();
            }

            if (mode != ApplyMode.Try)
            {
                // Talos cancels the try mode timer before any other check, even for a dry run. The tried config stays active but is not
                // saved.
                CancelTrial();
            }

            if (Traits.AppliesWithoutReboot && mode == ApplyMode.Reboot)
            {
                throw SimulatedRpcException.NotServed("apply configuration with reboot mode is not supported");
            }

            var (config, warnings) = Read(text);
            if (config is { IsComplete: false })
            {
                throw new SimulatedRpcException(RefusalCode.InvalidArgument, "configuration must contain a v1alpha1 document");
            }

            var effective = EffectiveMode(config, mode);
            if (dryRun)
            {
                Write(LedgerKind.DryRun);
                return new ApplyAnswer([], effective, $"Dry run summary:\n{Describe(effective)}\n{ConfigDiff.Render(_active!.Text, text)}");
            }

            RefuseWhenFull();
            return new ApplyAnswer(warnings, effective, Carry(config, effective, trial));
        }
    }

    private ApplyAnswer ApplyInMaintenance(string text, ApplyMode mode, bool dryRun)
    {
        if (!Traits.MaintenanceIsReader && mode is ApplyMode.NoReboot or ApplyMode.Staged)
        {
            var name = mode == ApplyMode.Staged ? "staged" : "no-reboot";
            throw SimulatedRpcException.NotServed($"apply configuration --mode='{name}' is not supported in maintenance mode");
        }

        var (config, warnings) = Read(text);
        var answered =
            !Traits.MaintenanceIsReader ? ApplyMode.Reboot
            : mode is ApplyMode.Reboot or ApplyMode.Auto ? ApplyMode.NoReboot
            : mode;
        if (dryRun)
        {
            Write(LedgerKind.DryRun);
            return new ApplyAnswer([], answered, "Dry run summary:\nNode is running in maintenance mode and does not have a config yet.");
        }

        Write(LedgerKind.Applied, $"maintenance {mode}");
        if (config.IsComplete)
        {
            // Send the response before the maintenance API shuts down.
            After(TimeSpan.FromSeconds(1), () => LeaveMaintenance(config, trial: mode == ApplyMode.Try));
        }

        return new ApplyAnswer(warnings, answered, Traits.MaintenanceIsReader ? "Applied configuration without a reboot" : "");
    }

    private void LeaveMaintenance(NodeConfig config, bool trial)
    {
        if (Stage != MachineStage.Maintenance)
        {
            return;
        }

        Persistent = trial ? null : config;
        SetApi(NodeApiMode.Away);
        if (!Traits.AppliesWithoutReboot && !_disk.IsInstalled)
        {
            InstallThenReboot(config);
            return;
        }

        SetStage(MachineStage.Booting);
        if (_disk.IsInstalled)
        {
            // Talos is installed and only STATE was wiped, so the config is saved and the boot continues.
            _disk = _disk with { Config = config.Text };
        }
        else if (config.Install is not null || config.UnattendedInstall is not null)
        {
            InstallInBackground(config);
        }

        StartWith(config);
    }

    private (NodeConfig Config, IReadOnlyList<string> Warnings) Read(string text)
    {
        var reading = ConfigReader.Read(text, Traits.Version, Info.Hardware, _disk.IsInstalled);
        return reading.Config is { } config
            ? (config, reading.Warnings)
            : throw new SimulatedRpcException(RefusalCode.InvalidArgument, "configuration validation failed: " + reading.ErrorText);
    }

    private ApplyMode EffectiveMode(NodeConfig config, ApplyMode mode)
    {
        if (Traits.AppliesWithoutReboot)
        {
            return mode == ApplyMode.Auto ? ApplyMode.NoReboot : mode;
        }

        var immediate = TakesEffectAtOnce(_active!, config);
        return mode switch
        {
            ApplyMode.Auto => immediate ? ApplyMode.NoReboot : ApplyMode.Reboot,
            ApplyMode.NoReboot or ApplyMode.Try when !immediate => throw new SimulatedRpcException(
                RefusalCode.InvalidArgument,
                "the configuration can't be applied without a reboot: this config change can't be applied in immediate mode"
            ),
            _ => mode,
        };
    }

    private string Carry(NodeConfig config, ApplyMode mode, TimeSpan? trial)
    {
        Write(LedgerKind.Applied, mode.ToString());
        if (mode == ApplyMode.Try)
        {
            StartTrial(config, trial ?? s_defaultTrial);
            return Describe(mode);
        }

        if (
            Cluster is not null
            && config.ClusterToken == _active!.ClusterToken
            && _active.AcceptedCas.Contains(config.MachineCa!.Certificate, StringComparison.Ordinal)
        )
        {
            _simulation.AddRotatedKey(config.ClusterKey, Cluster);
        }

        Persistent = config;
        Changed(ResourceTypes.MachineConfig);
        if (_disk.IsInstalled)
        {
            _disk = _disk with { Config = config.Text };
        }

        if (mode == ApplyMode.NoReboot)
        {
            CutOffBy(config);
            _active = config;
        }
        else if (mode == ApplyMode.Reboot)
        {
            After(TimeSpan.FromSeconds(1), () => BeginReboot("applyConfiguration", "config applied", ""));
        }

        ConfigChanged();
        return Describe(mode);
    }

    private void StartTrial(NodeConfig config, TimeSpan length)
    {
        _trial?.Dispose();
        // If try mode is used twice in a row, the timeout reverts to the first tried config, not to the saved one (RollbackToConfigAfter).
        _beforeTrial = _active;
        CutOffBy(config);
        _active = config;
        ConfigChanged();
        // The virtual clock must not jump ahead to the try mode timeout, or the config would be reverted before the client can check and
        // confirm it.
        var boot = _boots;
        _trial = _simulation.ClientsClock?.CreateTimer(_ => RunIf(boot, EndTrial), null, length, Timeout.InfiniteTimeSpan)
            ?? AfterLimit(length, EndTrial);
    }

    private void EndTrial()
    {
        if (_beforeTrial is { } before)
        {
            _active = before;
            CancelTrial();
            Write(LedgerKind.TryReverted);
            ConfigChanged();
            if (_cutOff)
            {
                _cutOff = false;
                SetApi(NodeApiMode.Cluster);
            }
        }
    }

    /// <summary>
    /// Makes the node unreachable if the config changes the network, and either that network is broken or a NetworkCutsOff fault is
    /// injected. The response to the call is still sent.
    /// </summary>
    private void CutOffBy(NodeConfig config)
    {
        var ordered = _simulation.FaultOn(FaultKind.NetworkCutsOff, Info.Name) is not null;
        if (NetworkDiffers(_active!, config) && (ordered || NetworkReach.IsCutOff(config, Traits.Version, Info.Hardware)))
        {
            Write(LedgerKind.Fault, "the new network cuts the node off");
            _cutOff = true;
            After(TimeSpan.FromSeconds(1), () => SetApi(_cutOff ? NodeApiMode.Away : Api));
        }
    }

    private void CancelTrial()
    {
        _trial?.Dispose();
        _trial = null;
        _beforeTrial = null;
    }

    private void RefuseWhenFull()
    {
        if (_disk.IsInstalled && _simulation.FaultOn(FaultKind.DiskFull, Info.Name) is not null)
        {
            Write(LedgerKind.Fault, "disk full");
            throw new SimulatedRpcException(RefusalCode.Internal, "failed to write config: no space left on device");
        }
    }

    private static string Describe(ApplyMode mode) =>
        mode switch
        {
            ApplyMode.NoReboot => "Applied configuration without a reboot",
            ApplyMode.Reboot => "Applied configuration with a reboot",
            ApplyMode.Staged => "Staged configuration to be applied after the next reboot",
            _ => "The config is applied in 'try' mode and will be automatically reverted back",
        };

    /// <summary>Returns true if the configs differ only in fields that need no reboot. Used up to Talos 1.13.</summary>
    private static bool TakesEffectAtOnce(NodeConfig before, NodeConfig after) =>
        YamlPaths.Canonical(before.Main, ApplyCost.LivePaths.Contains) == YamlPaths.Canonical(after.Main, ApplyCost.LivePaths.Contains);

    /// <summary>Returns true if the configs differ in links, addresses, routes or the firewall.</summary>
    private static bool NetworkDiffers(NodeConfig one, NodeConfig other) => NetworkPart(one) != NetworkPart(other);

    private static string NetworkPart(NodeConfig config) =>
        string.Join(
            '\n',
            s_networkKinds
                .SelectMany(config.DocumentsOf)
                .Select(document => YamlPaths.Canonical(document))
                .Order(StringComparer.Ordinal)
                .Prepend(YamlPaths.Canonical(config.Main.At("machine", "network") ?? new YamlMappingNode(), path => path == "hostname"))
        );
}

/// <param name="Mode">The mode applied, which for AUTO is decided by the node.</param>
/// <param name="Details">Human-readable details. For a dry run they contain the diff, including secrets.</param>
internal sealed record ApplyAnswer(IReadOnlyList<string> Warnings, ApplyMode Mode, string Details);
