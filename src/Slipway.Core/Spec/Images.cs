namespace Slipway.Core.Configs.Generation;

/// <summary>Where Talos takes images from (Talos pkg/machinery/constants/constants.go, pkg/images).</summary>
internal static class Images
{
    public const string Kubelet = "ghcr.io/siderolabs/kubelet";

    public const string ApiServer = "registry.k8s.io/kube-apiserver";

    public const string ControllerManager = "registry.k8s.io/kube-controller-manager";

    public const string Scheduler = "registry.k8s.io/kube-scheduler";

    public const string Proxy = "registry.k8s.io/kube-proxy";

    /// <summary>Made for each Talos up to 1.13, with nothing added.</summary>
    public const string PlainInstaller = "ghcr.io/siderolabs/installer";

    public static string At(string repository, ReleaseVersion version) => $"{repository}:{version}";

    /// <summary>The same repository (a mirror, perhaps) at another version; a digest gives way to the tag.</summary>
    public static string Retag(string image, ReleaseVersion version) => At(Repository(image), version);

    /// <summary>An image's reference without its tag and digest.</summary>
    public static string Repository(string image)
    {
        var repository = image.Split('@')[0];
        var colon = repository.LastIndexOf(':');
        // A colon before the last slash belongs to a port.
        return colon > repository.LastIndexOf('/') ? repository[..colon] : repository;
    }

    /// <summary>By its tag; null for an image without one that is a version.</summary>
    public static ReleaseVersion? VersionOf(string? image) =>
        image?.Split('@')[0] is { } name && ReleaseVersion.TryParse(name[(name.LastIndexOf(':') + 1)..], out var version) ? version : null;
}
