using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Preparing;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.Talos.Talosconfig;

namespace Slipway.Cli.Composition;

/// <content>A session for a daemon that only observes, and has service accounts in place of the cluster's keys.</content>
public sealed partial record ClusterSession
{
    /// <param name="accounts">The directory in which the pod's service account files are mounted.</param>
    internal static ClusterSession LoadWithoutKeys(SpecInput request, string accounts)
    {
        var read = SpecReader.Read(request.File, request.Text);
        SpecFolder.ThrowIfClosed(read.Findings);
        var files = request.OpenFolder();
        var findings = read.Findings.ToList();
        var builder = new DesiredStateBuilder(read.Spec!, files);
        var spec = builder.ReadNetworks(findings);
        SpecFolder.ThrowIfClosed(findings);
        if (spec.Daemon.Policy != DaemonPolicy.Observe)
        {
            throw new SlipwayException(FailureReason.BadInput, "without the cluster's keys the daemon can only observe")
            {
                Hint = "set daemon.policy to observe, or give the daemon the keys",
            };
        }

        var talosconfig = TalosconfigText.Parse("talosconfig", ReadAccountFile(ReaderAccounts.TalosFolder, "config"));
        if (talosconfig.Find(talosconfig.Context ?? "") is not { Ca: { } talosCa, Client: { Key: { } talosKey } reader })
        {
            throw new SlipwayException(FailureReason.BadInput, "the talosconfig of the service account lacks a CA, a certificate or a key");
        }

        var token = new Sensitive(ReadAccountFile(ReaderAccounts.KubernetesFolder, "token").Trim());
        var kubernetes = KubernetesAccess.To(spec, ReadAccountFile(ReaderAccounts.KubernetesFolder, "ca.crt"), new PemPair("", null));
        var folder = new StateFolder(Path.Combine(request.StateFolder, spec.Name));
        return new ClusterSession
        {
            Desired = new DesiredState
            {
                Spec = spec,
                Configs = new Dictionary<string, Sensitive>(),
                CiliumValues = CiliumValues.For(spec),
                Policies = PolicySet.For(spec),
                TalosCa = talosCa,
                Kubernetes = kubernetes with { Token = token },
                Talosconfig = new Sensitive(""),
                SecretsPath = "",
                SecretsYaml = new Sensitive(""),
            },
            Folder = folder,
            Fleet = CreateFleet(request, spec, talosCa, reader),
            Clusters = new KubernetesConnector(TimeProvider.System) { RequestTimeout = request.RequestTimeout, Proxy = request.Proxy },
            Helm = new HelmCli(program: null, folder.HelmHome, request.Time),
            Time = request.Time,
            Options = request.Options,
            Warnings = findings,
            Secrets = [talosKey, token, .. builder.Texts, .. SecretsBeside(spec, request)],
        };

        // Resolve the path through SpecFolder, which tracks the file, so that a renewed certificate or token reloads the session.
        string ReadAccountFile(string account, string name)
        {
            var path = files.Resolve(Path.Combine(accounts, account, name));
            try
            {
                return RegularFile.ReadText(path);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new SlipwayException(FailureReason.BadInput, $"cannot read {path}: {error.Message}", error)
                {
                    Hint = "--service-accounts is for the pods of 'slipway serve manifest --without-keys'",
                };
            }
        }
    }
}
