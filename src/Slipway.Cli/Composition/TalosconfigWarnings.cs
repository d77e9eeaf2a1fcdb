using Slipway.Cli.Commands;
using Slipway.Core.Access.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;
using Slipway.Talos.Talosconfig;

namespace Slipway.Cli.Composition;

/// <summary>
/// Warns about expiring client certificates and outdated endpoints, in the talosconfig that a run wrote and in talosctl's default file.
/// Skips a file that the run will replace, because the plan reports it. Slipway itself needs neither file, because it has the CA's key.
/// </summary>
internal static class TalosconfigWarnings
{
    public static void Print(CommandContext context, ClusterSession session)
    {
        var now = context.Environment.Time.GetUtcNow();
        var theirs = TalosconfigNodes.FindDefaultPath(context);
        foreach (
            var path in new[] { session.Folder.Talosconfig, theirs }
                .OfType<string>()
                .Distinct()
                .Where(path => File.Exists(path) && !IsRenewedByRun(path))
        )
        {
            var contexts = ReadContexts(path, session.Desired.TalosCa);
            foreach (var (certificate, endpoints) in contexts)
            {
                WarnOfEndpoints(context, session.Spec, path, certificate.Context, endpoints);
            }

            foreach (var (certificate, _) in contexts.Where(entry => entry.Certificate.IsDue(now)))
            {
                context.Output.Warn(
                    $"{path}: the client certificate of context '{certificate.Context}' ({string.Join(", ", certificate.Roles)}) "
                        + $"{certificate.Describe(now)}"
                );
                context.Output.Hint($"run: slipway talosconfig {ShellText.Quote(path)} --renew");
            }
        }

        bool IsRenewedByRun(string path) =>
            path == session.Folder.Talosconfig && OwnTalosconfig.Problem(path, session.Desired.Talosconfig, now) is not null;
    }

    /// <summary>
    /// Warns about talosconfig endpoints that are not nodes of the spec. Skips a context that lists no control plane, because its endpoints
    /// may be a tunnel or a load balancer.
    /// </summary>
    private static void WarnOfEndpoints(CommandContext context, ClusterSpec spec, string path, string name, IReadOnlyList<string> endpoints)
    {
        var wanted = spec.ControlPlanes.Select(node => node.Address).ToList();
        var gone = endpoints
            .Where(endpoint => IpText.TryParse(endpoint, out _) && endpoint != spec.Endpoint.DnsSafeHost && spec.NodesWith(endpoint) is [])
            .ToList();
        if (gone.Count > 0 && endpoints.Any(wanted.Contains))
        {
            context.Output.Warn($"{path}: context '{name}' has endpoints that are not nodes of the spec: {string.Join(", ", gone)}");
            context.Output.Hint(
                $"talosctl --talosconfig {ShellText.Quote(path)} --context {ShellText.Quote(name)} "
                    + $"config endpoint {string.Join(' ', wanted)}"
            );
        }
    }

    /// <summary>Reads the contexts that belong to this cluster. Ignores an unreadable file, because Slipway does not own it.</summary>
    private static IReadOnlyList<(ClientCertificate Certificate, IReadOnlyList<string> Endpoints)> ReadContexts(string path, string ca)
    {
        try
        {
            var config = TalosconfigFile.Load(path);
            return [.. ClientCertificate.ReadAll(config, ca).Select(found => (found, config.Find(found.Context)!.Endpoints))];
        }
        catch (Exception error) when (error is SlipwayException or BadInputException)
        {
            return [];
        }
    }
}
