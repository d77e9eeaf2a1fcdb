using Slipway.Core.Cilium;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the versions of Talos, Kubernetes and Cilium, and about their images and charts.</summary>
internal static class VersionRules
{
    /// <summary>
    /// Checks that Slipway supports each Talos version, that each supports the Kubernetes version, and that no version has a known failure.
    /// </summary>
    public static void CheckVersions(SpecValue root, SpecFindings findings)
    {
        var table = VersionTable.Known;
        var kubernetes = root.Find("kubernetes", "version");
        var cilium = root.Find("cilium", "version");
        var isKnown = kubernetes is not null && !WarnIfNewer(root, kubernetes, table.Kubernetes, findings);
        var told = new HashSet<(SpecValue, KnownFailure)>();
        foreach (var talos in root.ItemsOf("nodes").Prepend(root).Select(owner => owner.Find("talos", "version")).OfType<SpecValue>())
        {
            if (!WarnIfNewer(root, talos, table.Talos, findings))
            {
                CheckPair(talos, isKnown ? kubernetes : null, findings);
            }

            var failures = table.FindFailures(
                ReleaseVersion.Parse(talos.Text),
                cilium is null ? CiliumSpec.DefaultVersion : ReleaseVersion.Parse(cilium.Text)
            );
            foreach (var failure in failures.Where(failure => failure.When is null))
            {
                var at = failure.Versions[0].Product == table.Cilium.Name ? cilium ?? talos : talos;
                if (told.Add((at, failure)))
                {
                    findings.Warning(at, $"{failure}", null, $"{failure.Fix} ({failure.Source})");
                }
            }
        }
    }

    /// <summary>
    /// Warns of a version that is newer than Slipway knows. An error would also block the commands for inspection, backup and recovery.
    /// </summary>
    /// <returns>True if the version is newer than any that Slipway knows.</returns>
    private static bool WarnIfNewer(SpecValue root, SpecValue value, KnownProduct product, SpecFindings findings)
    {
        var used = new UsedVersion(product, ReleaseVersion.Parse(value.Text), value.Path);
        if (!used.IsNewer)
        {
            return false;
        }

        var message = $"{product.Name} {used.Version} is newer than this Slipway knows";
        var expected = $"a release of {product.Range}";
        if (used.FindObstacle(root.BooleanOf(UsedVersion.AllowKey) == true) is { } hint)
        {
            findings.Warning(value, $"{message}, so 'slipway up' refuses this spec", expected, hint);
        }
        else
        {
            findings.Advice(value, $"{message}, and is treated as {product.Last.Line}", expected, "try it on a test cluster first");
        }

        return true;
    }

    private static void CheckPair(SpecValue talosValue, SpecValue? kubernetesValue, SpecFindings findings)
    {
        var talos = ReleaseVersion.Parse(talosValue.Text);
        if (TalosRelease.ForVersion(talos) is not { } release)
        {
            findings.Error(talosValue, $"Talos {talos} is not supported", $"a release of {TalosRelease.SupportedRange}");
            return;
        }

        if (kubernetesValue is null)
        {
            return;
        }

        var kubernetes = ReleaseVersion.Parse(kubernetesValue.Text);
        if (!release.Supports(kubernetes))
        {
            var fitting = TalosRelease.Supported.Where(other => other.Supports(kubernetes)).Select(other => other.Line).ToList();
            findings.Error(
                talosValue.Path == "talos.version" ? kubernetesValue : talosValue,
                $"Talos {talos} does not support Kubernetes {kubernetes}",
                $"Kubernetes {release.KubernetesRange}",
                fitting.Count == 0 ? null : $"supported by Talos {string.Join(", ", fitting)}"
            );
        }
    }

    /// <summary>
    /// Checks that each installer's tag matches the Talos version in the spec, because the image determines what is installed.
    /// </summary>
    public static void CheckInstallers(SpecValue root, SpecFindings findings)
    {
        // No command installs from a spec whose Talos version is too new, and an error here would block inspection and recovery.
        if (root.ItemsOf("nodes").Prepend(root).Select(owner => owner.Find("talos", "version")).OfType<SpecValue>().Any(IsRefused))
        {
            return;
        }

        var image = root.Find("talos", "installer");
        if (image is not null && Mismatch(image, root.Find("talos", "version")) is { } tag)
        {
            findings.Error(
                image,
                $"the installer's tag is {tag.Installed}, but talos.version is {tag.Wanted}",
                "the same version in both places"
            );
        }

        CheckOwnInstallers(root, findings);
        foreach (var node in root.ItemsOf("nodes"))
        {
            var version = node.Find("talos", "version") ?? root.Find("talos", "version");
            var profile = ProfileRules.FindProfile(root, node);
            if (
                node.Find("talos", "installer") is null
                && profile?.Find("installer") is { } shared
                && Mismatch(shared, version) is { } other
            )
            {
                findings.Error(
                    node.Find("profile")!,
                    $"the node has Talos {other.Wanted}, but the installer of its profile has {other.Installed}",
                    "the same version in both places"
                );
            }
        }

        bool IsRefused(SpecValue talos) =>
            new UsedVersion(VersionTable.Known.Talos, ReleaseVersion.Parse(talos.Text), talos.Path) is { IsNewer: true } used
            && used.FindObstacle(root.BooleanOf(UsedVersion.AllowKey) == true) is not null;
    }

    private static void CheckOwnInstallers(SpecValue root, SpecFindings findings)
    {
        var image = root.Find("talos", "installer");
        foreach (var node in root.ItemsOf("nodes"))
        {
            var version = node.Find("talos", "version");
            var own = node.Find("talos", "installer");
            if (own is not null && Mismatch(own, version ?? root.Find("talos", "version")) is { } mismatch)
            {
                findings.Error(
                    own,
                    $"the installer's tag is {mismatch.Installed}, but the node's version is {mismatch.Wanted}",
                    "the same version in both places"
                );
            }
            else if (image is not null && FindInstallerChoice(root, node) == root.Find("talos") && Mismatch(image, version) is { } other)
            {
                findings.Error(
                    version!,
                    $"the node has Talos {other.Wanted}, but talos.installer has {other.Installed}",
                    "talos.installer of the node with the same version"
                );
            }
        }
    }

    private static (string Installed, ReleaseVersion Wanted)? Mismatch(SpecValue image, SpecValue? version)
    {
        // Skip installers that Slipway built: 'up' refuses an outdated one, and the spec must still load for the command that rebuilds it.
        if (version is null || InstallerTag.Find(image.Text) is not null)
        {
            return null;
        }

        var withoutDigest = image.Text.Split('@')[0];
        var nameAndTag = withoutDigest.Split('/')[^1].Split(':', 2);
        var tag = nameAndTag.Length == 2 ? nameAndTag[1] : "";
        var wanted = ReleaseVersion.Parse(version.Text);
        return ReleaseVersion.TryParse(tag, out var installed) && installed != wanted ? (tag, wanted) : null;
    }

    /// <summary>
    /// Checks that installer archives are used only with Talos 1.13 or later, which can import images (ImageService.Import).
    /// </summary>
    public static void CheckInstallerArchive(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            var version = node.Find("talos", "version") ?? root.Find("talos", "version");
            if (
                version is not null
                && !NodeImage.AcceptsArchive(ReleaseVersion.Parse(version.Text))
                && FindInstallerChoice(root, node)?.Find("installerArchive") is { } archive
            )
            {
                findings.Error(
                    archive,
                    $"{node.TextOf("name")} has Talos {version.Text}, which does not support installer archives",
                    "Talos 1.13 or later, or no archive",
                    $"push the installer to a registry: {InstallerTag.Command} --push REGISTRY/NAME"
                );
                return;
            }
        }
    }

    /// <summary>Finds the section that sets a node's installer. The node overrides its profile, which overrides the cluster.</summary>
    public static SpecValue? FindInstallerChoice(SpecValue root, SpecValue node) =>
        new[] { node.Find("talos"), ProfileRules.FindProfile(root, node), root.Find("talos") }.FirstOrDefault(NamesInstaller);

    public static bool NamesInstaller(SpecValue? section) => (section?.Find("installer") ?? section?.Find("installerArchive")) is not null;

    /// <summary>
    /// Checks that Slipway supports the Cilium version. A Kubernetes version that Cilium was not tested with only gets a warning.
    /// </summary>
    public static void CheckCiliumVersion(SpecValue root, SpecFindings findings)
    {
        var value = root.Find("cilium", "version");
        var cilium = value is null ? CiliumSpec.DefaultVersion : ReleaseVersion.Parse(value.Text);
        if (value is not null && WarnIfNewer(root, value, VersionTable.Known.Cilium, findings))
        {
            return;
        }

        if (CiliumRelease.ForVersion(cilium) is not { } release)
        {
            findings.Error(value ?? root, $"Cilium {cilium} is not supported", $"a release of {CiliumRelease.SupportedRange}");
            return;
        }

        if (root.Find("kubernetes", "version") is not { } at)
        {
            return;
        }

        var kubernetes = ReleaseVersion.Parse(at.Text);
        if (release.TestedRange is null)
        {
            findings.Advice(
                value ?? at,
                $"Slipway does not know which Kubernetes versions were tested with Cilium {release.Line}",
                null,
                $"check Kubernetes {kubernetes.Line} at https://docs.cilium.io/en/v{release.Line}/network/kubernetes/compatibility/"
            );
        }
        else if (release.WasTestedOn(kubernetes) is false)
        {
            findings.Advice(
                value ?? at,
                $"Cilium {release.Line} was not tested with Kubernetes {kubernetes.Line}",
                $"Kubernetes {release.TestedRange}",
                "try it on a test cluster first, or use a newer Cilium"
            );
        }
    }

    /// <summary>
    /// Checks the chart's digest, and warns of an HTTP repository without a digest. Helm verifies no signature, so whoever serves the chart
    /// controls what runs on every node.
    /// </summary>
    public static void CheckChartDigest(SpecValue root, SpecFindings findings)
    {
        var chart = root.Find("cilium", "chart");
        if (chart?.Find("digest") is { } digest && (chart.Find("folder") ?? chart.Find("standIn")) is not null)
        {
            findings.Error(
                digest,
                "only chart archives have a digest",
                "'digest' with repository, oci or archive",
                "'helm package' creates an archive from a directory"
            );
        }

        if (
            chart?.Find("digest") is null
            && chart?.Find("repository") is { } repository
            && repository.Text?.StartsWith("http://", StringComparison.Ordinal) == true
        )
        {
            findings.Warning(
                repository,
                "over http the chart could be replaced by an attacker",
                "https, or a 'digest'",
                "'sha256sum' of the chart's .tgz is its digest"
            );
        }
    }
}
