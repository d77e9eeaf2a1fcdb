using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>Reads the machine config settings of the control plane pods, and detects values that those pods are known to reject.</summary>
internal static class StaticPodSettings
{
    /// <summary>For each pod: its v1alpha1 field, and the document kinds that are rendered into the pod or its config files.</summary>
    private static readonly (string Pod, string Field, string[] Kinds)[] s_parts =
    [
        (
            "kube-apiserver",
            "apiServer",
            [
                "KubeAPIServerConfig",
                "KubeAdmissionControlConfig",
                "KubeAuditPolicyConfig",
                "KubeAuthenticationConfig",
                "KubeAuthorizerConfig",
                "KubeEtcdEncryptionConfig",
            ]
        ),
        ("kube-controller-manager", "controllerManager", ["KubeControllerManagerConfig"]),
        ("kube-scheduler", "scheduler", ["KubeSchedulerConfig"]),
    ];

    public static IEnumerable<(string Pod, string Settings)> Read(NodeConfig config) =>
        s_parts.Select(part =>
            (
                part.Pod,
                string.Join(
                    '\n',
                    part.Kinds.Append("KubeNetworkConfig")
                        .SelectMany(config.DocumentsOf)
                        .Select(document => YamlPaths.Canonical(document))
                        .Prepend(YamlPaths.Canonical(config.Main.At("cluster", "network")))
                        .Prepend(YamlPaths.Canonical(config.Main.At("cluster", part.Field)))
                )
            )
        );

    /// <summary>Returns the pod's image; null for Talos' default.</summary>
    public static string? Image(string pod, NodeConfig config)
    {
        var part = s_parts.First(part => part.Pod == pod);
        return config.Document(part.Kinds[0]).TextAt("image") ?? config.Main.TextAt("cluster", part.Field, "image");
    }

    /// <summary>Parses the version from an image's tag.</summary>
    public static ReleaseVersion? VersionOf(string? image) =>
        image?.Split('@')[0] is { } name && ReleaseVersion.TryParse(name[(name.LastIndexOf(':') + 1)..], out var version) ? version : null;

    /// <summary>Returns the error that prevents the component from starting; null if the rehearsal knows of none.</summary>
    public static string? Problem(string pod, NodeConfig config)
    {
        var part = s_parts.First(part => part.Pod == pod);
        YamlNode?[] places = [config.Main.At("cluster", part.Field), config.Document(part.Kinds[0])];
        var image = Image(pod, config);
        if (VersionOf(image) is not { } version)
        {
            return image is null ? null : $"failed to pull image {image}: not found";
        }

        var gates = places
            .SelectMany(place => place.TextsAt("extraArgs", "feature-gates").Append(place.TextAt("extraArgs", "feature-gates") ?? ""))
            .SelectMany(text => text.Split(',', StringSplitOptions.RemoveEmptyEntries))
            .Select(gate => gate.Split('=')[0].Trim());
        if (FeatureGates.FirstUnknown(version, gates) is { } unknown)
        {
            return $"invalid argument for \"--feature-gates\" flag: unrecognized feature gate: {unknown}";
        }

        var plugins = places[0].ItemsAt("admissionControl").Select(plugin => plugin.TextAt("name"));
        return plugins.GroupBy(plugin => plugin).FirstOrDefault(group => group.Count() > 1) is { } twice
            ? $"failed to read plugin config: the admission plugin {twice.Key} is configured twice"
            : null;
    }
}

/// <summary>
/// The feature gates of Kubernetes 1.34 (test/compatibility_lifecycle/reference/versioned_feature_list.yaml), whose components exit on an
/// unknown gate. For other versions, the rehearsal has no list and accepts every name.
/// </summary>
internal static class FeatureGates
{
    public static string? FirstUnknown(ReleaseVersion kubernetes, IEnumerable<string> gates) =>
        kubernetes is { Major: 1, Minor: 34 } ? gates.FirstOrDefault(gate => !s_known.Contains(gate)) : null;

    private static readonly HashSet<string> s_known =
    [
        .. """
            AggregatedDiscoveryRemoveBetaType AllAlpha AllBeta AllowDNSOnlyNodeCSR AllowInsecureKubeletCertificateSigningRequests
            AllowOverwriteTerminationGracePeriodSeconds AllowParsingUserUIDFromCertAuth AllowServiceLBStatusOnNonLB
            AllowUnsafeMalformedObjectDeletion AnonymousAuthConfigurableEndpoints AnyVolumeDataSource APIResponseCompression
            APIServerIdentity APIServerTracing APIServingWithRoutine AuthorizeNodeWithSelectors AuthorizeWithSelectors
            BtreeWatchCache CBORServingAndStorage ClearingNominatedNodeNameAfterBinding CloudControllerManagerWebhook
            ClusterTrustBundle ClusterTrustBundleProjection ComponentFlagz ComponentSLIs ComponentStatusz
            ConcurrentWatchObjectDecode ConsistentListFromCache ContainerCheckpoint ContainerStopSignals ContextualLogging
            CoordinatedLeaderElection CPUCFSQuotaPeriod CPUManagerPolicyAlphaOptions CPUManagerPolicyBetaOptions
            CPUManagerPolicyOptions CRDValidationRatcheting CronJobsScheduledAnnotation CrossNamespaceVolumeDataSource
            CSIMigrationPortworx CSIVolumeHealth CustomResourceFieldSelectors DeclarativeValidation DeclarativeValidationTakeover
            DeploymentReplicaSetTerminatingReplicas DetectCacheInconsistency DevicePluginCDIDevices DisableAllocatorDualWrite
            DisableCPUQuotaWithExclusiveCPUs DisableNodeKubeProxyVersion DRAAdminAccess DRADeviceTaints DRAPartitionableDevices
            DRAPrioritizedList DRAResourceClaimDeviceStatus DRASchedulerFilterTimeout DynamicResourceAllocation EventedPLEG
            ExecProbeTimeout ExternalServiceAccountTokenSigner GitRepoVolumeDriver GracefulNodeShutdown
            GracefulNodeShutdownBasedOnPodPriority HonorPVReclaimPolicy HPAConfigurableTolerance HPAScaleToZero ImageMaximumGCAge
            ImageVolume InPlacePodVerticalScaling InPlacePodVerticalScalingAllocatedStatus InPlacePodVerticalScalingExclusiveCPUs
            InTreePluginPortworxUnregister JobBackoffLimitPerIndex JobManagedBy JobPodReplacementPolicy JobSuccessPolicy KMSv1
            KubeletCgroupDriverFromCRI KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletFineGrainedAuthz
            KubeletInUserNamespace KubeletPodResourcesDynamicResources KubeletPodResourcesGet KubeletPodResourcesListUseActivePods
            KubeletPSI KubeletRegistrationGetOnExistsOnly KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders
            KubeletTracing LegacySidecarContainers ListFromCacheSnapshot LoadBalancerIPMode
            LocalStorageCapacityIsolationFSQuotaMonitoring LogarithmicScaleDown LoggingAlphaOptions LoggingBetaOptions
            MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge
            MaxUnavailableStatefulSet MemoryManager MemoryQoS MultiCIDRServiceAllocator MutableCSINodeAllocatableCount
            MutatingAdmissionPolicy NFTablesProxyMode NodeInclusionPolicyInPodTopologySpread NodeLogQuery NodeSwap
            NominatedNodeNameForExpectation OpenAPIEnums OrderedNamespaceDeletion PodAndContainerStatsFromCRI PodDeletionCost
            PodIndexLabel PodLevelResources PodLifecycleSleepAction PodLifecycleSleepActionAllowZero PodLogsQuerySplitStreams
            PodObservedGenerationTracking PodReadyToStartContainersCondition PodSchedulingReadiness PodTopologyLabelsAdmission
            PortForwardWebsockets PreferSameTrafficDistribution PreventStaticPodAPIReferences ProcMountType QOSReserved
            RecoverVolumeExpansionFailure RecursiveReadOnlyMounts ReduceDefaultCrashLoopBackOffDecay RelaxedDNSSearchValidation
            RelaxedEnvironmentVariableValidation RelaxedServiceNameValidation ReloadKubeletServerCertificateFile
            RemoteRequestHeaderUID ResilientWatchCacheInitialization ResourceHealthStatus RetryGenerateName
            RotateKubeletServerCertificate RuntimeClassInImageCriAPI SchedulerAsyncAPICalls SchedulerAsyncPreemption
            SchedulerPopFromBackoffQ SchedulerQueueingHints SELinuxChangePolicy SELinuxMount SELinuxMountReadWriteOncePod
            SeparateCacheWatchRPC SeparateTaintEvictionController ServiceAccountNodeAudienceRestriction ServiceAccountTokenJTI
            ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo
            ServiceTrafficDistribution SidecarContainers SizeBasedListCostEstimate SizeMemoryBackedVolumes StatefulSetAutoDeletePVC
            StorageCapacityScoring StorageNamespaceIndex StorageVersionAPI StorageVersionHash StorageVersionMigrator
            StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf StrictCostEnforcementForVAP
            StrictCostEnforcementForWebhooks StrictIPCIDRValidation StructuredAuthenticationConfiguration
            StructuredAuthenticationConfigurationEgressSelector StructuredAuthorizationConfiguration SupplementalGroupsPolicy
            SystemdWatchdog TokenRequestServiceAccountUIDValidation TopologyAwareHints TopologyManagerPolicyAlphaOptions
            TopologyManagerPolicyBetaOptions TopologyManagerPolicyOptions TranslateStreamCloseWebsocketRequests
            UnauthenticatedHTTP2DOSMitigation UnknownVersionInteroperabilityProxy UserNamespacesPodSecurityStandards
            UserNamespacesSupport VolumeAttributesClass WatchCacheInitializationPostStartHook WatchFromStorageWithoutResourceVersion
            WatchList WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown WindowsHostNetwork WinDSR WinOverlay
            """.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries),
    ];
}
