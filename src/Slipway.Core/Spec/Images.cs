namespace Slipway.Core.Configs.Generation;

/// <summary>The repositories from which Talos pulls its images (Talos pkg/machinery/constants/constants.go, pkg/images).</summary>
internal static class Images
{
    public const string Kubelet = "ghcr.io/siderolabs/kubelet";

    public const string ApiServer = "registry.k8s.io/kube-apiserver";

    public const string ControllerManager = "registry.k8s.io/kube-controller-manager";

    public const string Scheduler = "registry.k8s.io/kube-scheduler";

    public const string Proxy = "registry.k8s.io/kube-proxy";

    /// <summary>The stock installer, which is published for each Talos release up to 1.13.</summary>
    public const string PlainInstaller = "ghcr.io/siderolabs/installer";

    public static string At(string repository, ReleaseVersion version) => $"{repository}:{version}";

    /// <summary>
    /// Returns the image in the same repository, which may be a mirror, with the version as its tag. Any digest is removed.
    /// </summary>
    public static string Retag(string image, ReleaseVersion version) => At(Repository(image), version);

    /// <summary>An image's reference without its tag and digest.</summary>
    public static string Repository(string image)
    {
        var repository = image.Split('@')[0];
        var colon = repository.LastIndexOf(':');
        // A colon before the last slash belongs to a port.
        return colon > repository.LastIndexOf('/') ? repository[..colon] : repository;
    }

    /// <summary>Returns the version in the image's tag; null if there is no tag or the tag is not a version.</summary>
    public static ReleaseVersion? VersionOf(string? image) =>
        image?.Split('@')[0] is { } name && ReleaseVersion.TryParse(name[(name.LastIndexOf(':') + 1)..], out var version) ? version : null;
}
