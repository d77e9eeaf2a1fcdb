using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Access.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Files;
using Slipway.Core.Installers.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Observing.Effects;

/// <summary>Gathers facts from this machine's files. Changes nothing.</summary>
internal sealed partial class LocalFacts(
    StateFolder folder,
    IJournal journal,
    DesiredState desired,
    FactStore latest,
    RunOptions options,
    TimeProvider time
)
{
    public static LocalFacts For(RunContext run) => new(run.Folder, run.Journal, run.Wanted, run.Facts, run.Options, run.Ports.Time);

    public void NoteWipe(string node) => latest.Local = latest.Local with { WipedByThisRun = [.. latest.Local.WipedByThisRun, node] };

    public void Observe()
    {
        var hasKubeconfig = File.Exists(folder.Kubeconfig);
        var hasTalosconfig = BelongsToCluster(folder.Talosconfig, desired.TalosCa);
        var outdated = hasTalosconfig ? OwnTalosconfig.Problem(folder.Talosconfig, desired.Talosconfig, time.GetUtcNow()) : null;
        var problem = hasKubeconfig ? KubeconfigFile.Problem(folder.Kubeconfig, desired.Kubernetes, time.GetUtcNow()) : null;
        var bootstrap = new BootstrapFile(folder).Read(out var bootstrapProblem);
        var resets = new ResetFile(folder);
        latest.Local = new LocalObservation
        {
            HasSecrets = File.Exists(desired.SecretsPath),
            HasTalosconfig = hasTalosconfig && outdated is null,
            TalosconfigProblem = outdated,
            HasKubeconfig = hasKubeconfig && problem is null,
            KubeconfigProblem = problem,
            Certificates = [.. ReadCertificate(folder.Talosconfig), .. ReadCertificate(folder.Kubeconfig)],
            Bootstrap = bootstrap,
            BootstrapProblem = bootstrapProblem,
            Restore = new RestoreFile(folder).Read(time.GetUtcNow()),
            Archives = InstallerArchives.Observe(desired.Spec, desired.ActiveNodes),
            Upgraded = new UpgradeFile(folder).Read(),
            Wiped = resets.FindUnfinished(time.GetUtcNow()),
            WipedByThisRun = latest.Local.WipedByThisRun,
            PoweredOff = resets.FindPoweredOff(),
            InProgress = JournalReader.FindTargetsInProgress(folder, journal.Folder, time.GetUtcNow(), options.UpgradeTimeout),
        };
    }

    /// <summary>
    /// Returns the validity of the file's client certificate. Returns an empty list for an unreadable file, which is reported separately.
    /// </summary>
    private IReadOnlyList<CertificateLife> ReadCertificate(string path)
    {
        try
        {
            var text = File.Exists(path) ? ClientCertificate().Match(RegularFile.ReadText(path, 1024 * 1024)).Groups[1].Value : null;
            return CertificateLife.FromBase64(Path.GetFileName(path), text, time.GetUtcNow()) is { } found ? [found] : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [GeneratedRegex(@" (?:crt|client-certificate-data): +""?([A-Za-z0-9+/=]+)", RegexOptions.CultureInvariant)]
    private static partial Regex ClientCertificate();

    /// <summary>
    /// True if the talosconfig contains this cluster's CA, as base64-encoded PEM. Another cluster's talosconfig must not be used or kept.
    /// </summary>
    private static bool BelongsToCluster(string path, string caPem) =>
        File.Exists(path)
        && RegularFile.ReadText(path).Contains(Convert.ToBase64String(Encoding.UTF8.GetBytes(caPem)), StringComparison.Ordinal);
}
