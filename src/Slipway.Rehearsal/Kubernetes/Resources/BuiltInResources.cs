using Slipway.Rehearsal.Kubernetes.Schemas;

namespace Slipway.Rehearsal.Kubernetes.Resources;

/// <summary>The built-in kinds of kube-apiserver that the charts and operators of a new cluster use.</summary>
internal static class BuiltInResources
{
    public static readonly ResourceType Namespaces = Cluster("", "v1", "namespaces", "Namespace", "ns").WithStatus();
    public static readonly ResourceType Nodes = Cluster("", "v1", "nodes", "Node", "no").WithStatus();
    public static readonly ResourceType Pods = InAll("", "pods", "Pod", "po");
    public static readonly ResourceType ConfigMaps = Namespaced("", "v1", "configmaps", "ConfigMap", "cm");
    public static readonly ResourceType Secrets = Namespaced("", "v1", "secrets", "Secret");
    public static readonly ResourceType Services = InAll("", "services", "Service", "svc");
    public static readonly ResourceType ServiceAccounts = Namespaced("", "v1", "serviceaccounts", "ServiceAccount", "sa");
    public static readonly ResourceType Deployments = InAll("apps", "deployments", "Deployment", "deploy");
    public static readonly ResourceType DaemonSets = InAll("apps", "daemonsets", "DaemonSet", "ds");
    public static readonly ResourceType ReplicaSets = InAll("apps", "replicasets", "ReplicaSet", "rs");
    public static readonly ResourceType StatefulSets = InAll("apps", "statefulsets", "StatefulSet", "sts");
    public static readonly ResourceType Jobs = InAll("batch", "jobs", "Job");
    public static readonly ResourceType PodDisruptionBudgets = Namespaced(
            "policy",
            "v1",
            "poddisruptionbudgets",
            "PodDisruptionBudget",
            "pdb"
        )
        .WithStatus();
    public static readonly ResourceType CustomResourceDefinitions = Cluster(
            "apiextensions.k8s.io",
            "v1",
            "customresourcedefinitions",
            "CustomResourceDefinition",
            "crd",
            "crds"
        )
        .WithStatus();

    public static readonly IReadOnlyList<ResourceType> All =
    [
        .. new[]
        {
            Namespaces,
            Nodes,
            Pods,
            ConfigMaps,
            Secrets,
            Services,
            ServiceAccounts,
            Namespaced("", "v1", "endpoints", "Endpoints", "ep"),
            Namespaced("", "v1", "events", "Event", "ev"),
            Namespaced("", "v1", "limitranges", "LimitRange", "limits"),
            Namespaced("", "v1", "persistentvolumeclaims", "PersistentVolumeClaim", "pvc").WithStatus(),
            Cluster("", "v1", "persistentvolumes", "PersistentVolume", "pv").WithStatus(),
            Namespaced("", "v1", "podtemplates", "PodTemplate"),
            Namespaced("", "v1", "replicationcontrollers", "ReplicationController", "rc").WithStatus(),
            Namespaced("", "v1", "resourcequotas", "ResourceQuota", "quota").WithStatus(),
            Deployments,
            DaemonSets,
            ReplicaSets,
            StatefulSets,
            Namespaced("apps", "v1", "controllerrevisions", "ControllerRevision"),
            Jobs,
            InAll("batch", "cronjobs", "CronJob", "cj"),
            Namespaced("autoscaling", "v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler", "hpa").WithStatus(),
            PodDisruptionBudgets,
            Namespaced("networking.k8s.io", "v1", "networkpolicies", "NetworkPolicy", "netpol"),
            Namespaced("networking.k8s.io", "v1", "ingresses", "Ingress", "ing").WithStatus(),
            Cluster("networking.k8s.io", "v1", "ingressclasses", "IngressClass"),
            Namespaced("rbac.authorization.k8s.io", "v1", "roles", "Role"),
            Namespaced("rbac.authorization.k8s.io", "v1", "rolebindings", "RoleBinding"),
            Cluster("rbac.authorization.k8s.io", "v1", "clusterroles", "ClusterRole"),
            Cluster("rbac.authorization.k8s.io", "v1", "clusterrolebindings", "ClusterRoleBinding"),
            Namespaced("coordination.k8s.io", "v1", "leases", "Lease"),
            Namespaced("discovery.k8s.io", "v1", "endpointslices", "EndpointSlice"),
            Namespaced("events.k8s.io", "v1", "events", "Event", "ev"),
            Cluster("scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", "pc"),
            Cluster("node.k8s.io", "v1", "runtimeclasses", "RuntimeClass"),
            Cluster("storage.k8s.io", "v1", "storageclasses", "StorageClass", "sc"),
            Cluster("storage.k8s.io", "v1", "csidrivers", "CSIDriver"),
            Cluster("storage.k8s.io", "v1", "csinodes", "CSINode"),
            Cluster("admissionregistration.k8s.io", "v1", "validatingwebhookconfigurations", "ValidatingWebhookConfiguration"),
            Cluster("admissionregistration.k8s.io", "v1", "mutatingwebhookconfigurations", "MutatingWebhookConfiguration"),
            Cluster("certificates.k8s.io", "v1", "certificatesigningrequests", "CertificateSigningRequest", "csr").WithStatus(),
            Cluster("apiregistration.k8s.io", "v1", "apiservices", "APIService").WithStatus(),
            CustomResourceDefinitions,
            Review("authentication.k8s.io", "selfsubjectreviews", "SelfSubjectReview"),
            Review("authorization.k8s.io", "selfsubjectaccessreviews", "SelfSubjectAccessReview"),
            Review("authorization.k8s.io", "selfsubjectrulesreviews", "SelfSubjectRulesReview"),
            Review("authorization.k8s.io", "subjectaccessreviews", "SubjectAccessReview"),
        }.Select(type => type with { Schema = BuiltInSchemas.ForKind(type.Kind) }),
    ];

    private static ResourceType WithStatus(this ResourceType type) => type with { HasStatus = true };

    /// <summary>Creates a resource type that <c>kubectl get all</c> lists.</summary>
    private static ResourceType InAll(string group, string plural, string kind, params string[] shortNames) =>
        Namespaced(group, "v1", plural, kind, shortNames).WithStatus() with
        {
            Categories = ["all"],
        };

    private static ResourceType Review(string group, string plural, string kind) =>
        Cluster(group, "v1", plural, kind) with
        {
            Verbs = ["create"],
        };

    private static ResourceType Cluster(string group, string version, string plural, string kind, params string[] shortNames) =>
        new(group, version, plural, kind, Namespaced: false) { ShortNames = shortNames };

    private static ResourceType Namespaced(string group, string version, string plural, string kind, params string[] shortNames) =>
        new(group, version, plural, kind, Namespaced: true) { ShortNames = shortNames };
}
