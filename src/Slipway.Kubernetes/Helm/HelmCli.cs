using System.Text.RegularExpressions;
using Slipway.Core.Access;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Kubernetes.Helm;

/// <summary>
/// Runs helm 3.14 or later. If slipway is killed, helm continues and may still be running when the next run finds its release pending. If
/// helm itself is killed, the release stays pending and <see cref="ClearPendingAsync"/> repairs it.
/// </summary>
/// <param name="program">Path of helm; null to search for it at the first call, so that commands that only read work without it.</param>
/// <param name="workFolder">The directory for helm's caches, its kubeconfig and the stub chart. It is kept between runs.</param>
public sealed partial class HelmCli(string? program, string workFolder, TimeProvider time) : IHelm
{
    private const string Kubeconfig = "kubeconfig";

    private static readonly TimeSpan s_query = TimeSpan.FromSeconds(60);

    private string Program => field ??= program ?? HelmLocator.Find();

    private HelmProcess Helm => new(Program, workFolder, time);

    public async Task<string> VersionAsync(CancellationToken cancellationToken)
    {
        var result = await Helm.RunAsync(["version", "--template", "{{.Version}}"], HelmSecrets.None, s_query, null, cancellationToken);
        var text = result.Output.Trim();
        if (result.ExitCode != 0 || !ReleaseVersion.TryParse(text, out var version))
        {
            throw new SlipwayException(
                FailureReason.Helm,
                $"could not determine the version of {Program}: exit code {result.ExitCode}, '{text}' {result.Errors}".TrimEnd()
            );
        }

        return version.IsAtLeast(3, 14)
            ? $"{version}"
            : throw new SlipwayException(FailureReason.Helm, $"{Program} has the unsupported version {version}")
            {
                Expected = "helm 3.14 or later",
                Found = $"{version}",
                Hint = $"install a newer helm, or set {HelmLocator.Variable} to its path",
            };
    }

    private async Task<HelmResult> RunAsync(
        HelmTarget target,
        IReadOnlyList<string> arguments,
        TimeSpan limit,
        Action<string>? line,
        Sensitive? input,
        CancellationToken cancellationToken
    )
    {
        var fallback = await FindFallbackAsync(target.Access, cancellationToken);
        TemporarySecretFile.DeleteAbandoned(workFolder, Kubeconfig);
        // Always generate the kubeconfig, because a user's kubeconfig can name a program that helm would run. The file grants administrator
        // rights.
        using var kubeconfig = TemporarySecretFile.Create(workFolder, Kubeconfig, target.Access.ToKubeconfig());
        return await Helm.RunAsync(
            [.. arguments, "--namespace", target.Namespace, "--kubeconfig", kubeconfig.Path, .. fallback],
            HelmSecrets.In(target.Access, input),
            limit,
            line,
            input,
            cancellationToken
        );
    }

    /// <summary>Returns the flags that point helm directly at a control plane; empty while the endpoint is ready.</summary>
    private async Task<IReadOnlyList<string>> FindFallbackAsync(KubernetesAccess access, CancellationToken cancellationToken)
    {
        if (access.Fallbacks.Count == 0)
        {
            return [];
        }

        using var api = new KubernetesApiClient(access, time, proxy: Proxy);
        using var cluster = new KubernetesCluster(api);
        return await cluster.NotReadyReasonAsync(cancellationToken) is null && api.Server != new Uri(access.Server)
            ? ["--kube-apiserver", KubernetesAccess.FormatEndpoint(api.Server), "--kube-tls-server-name", KubernetesApiClient.ServiceName]
            : [];
    }

    private static HelmResult Succeeded(HelmResult result, string what) =>
        result.ExitCode == 0 ? result : throw HelmErrors.From(result, what);

    [GeneratedRegex(@"^version:\s*[""']?([^\s""'#]+)", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex ChartVersionLine();
}
