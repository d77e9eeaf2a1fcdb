using Slipway.Cli.Input;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.Talos.Pki;
using Slipway.Talos.Talosconfig;
using Spectre.Console;

namespace Slipway.Cli.Commands.Access;

/// <summary>Shows when the certificates of a talosconfig expire, and renews them.</summary>
internal static class TalosconfigExpiry
{
    /// <param name="only">The context to show, or null for all contexts.</param>
    public static async Task<int> PrintAsync(CommandContext context, string name, string? only, CancellationToken cancellationToken)
    {
        var now = context.Environment.Time.GetUtcNow();
        var config = TalosconfigText.Parse(name, await TextFiles.ReadAsync(context, name, cancellationToken));
        if (only is not null && config.Find(only) is null)
        {
            throw TextFiles.Bad(
                name,
                $"there is no context '{only}'",
                $"one of {string.Join(", ", config.Contexts.Select(pair => pair.Key))}"
            );
        }

        var certificates = ClientCertificate
            .ReadAll(config)
            .Where(certificate => only is null || certificate.Context == only)
            .Select(certificate => new CertificateExpiry(
                certificate.Context,
                certificate.Roles,
                certificate.NotAfter,
                certificate.IsDue(now),
                certificate.Describe(now)
            ))
            .ToList();
        var lines = certificates
            .Select(row => $"{row.Context}: {string.Join(", ", row.Roles)}; {row.State}{(row.Due ? "; renew it" : "")}")
            .DefaultIfEmpty($"{name}: no context has a client certificate");
        context.Output.Write("TalosconfigCheck", new CertificateCheck(name, certificates), lines);
        return certificates.Exists(certificate => certificate.Due) ? ExitCodes.ChangesPending : ExitCodes.Ok;
    }

    public static async Task<int> RenewAsync(
        CommandContext context,
        string name,
        PemPair ca,
        RenewalOptions options,
        CancellationToken cancellationToken
    )
    {
        var text = await TextFiles.ReadAsync(context, name, cancellationToken);
        var config = TalosconfigText.Parse(name, text);
        var old = ClientCertificate
            .ReadAll(config, ca.Certificate)
            .Where(certificate => options.Context is null || certificate.Context == options.Context)
            .ToList();
        if (old.Count == 0)
        {
            var names = string.Join(", ", config.Contexts.Select(pair => pair.Key));
            throw TextFiles.Bad(
                name,
                options.Context is null
                    ? "no context in this file belongs to the cluster"
                    : $"context '{options.Context}' does not exist or belongs to another cluster",
                "a context with the CA of the cluster's secrets",
                $"contexts in the file: {(names.Length == 0 ? "none" : names)}; without --renew a new talosconfig is written"
            );
        }

        var now = context.Environment.Time.GetUtcNow();
        var fresh = old.ToDictionary(certificate => certificate.Context, certificate => Mint(config, certificate, ca, options, now));
        var renewed = TalosconfigRenewal.Replace(name, text, fresh.ToDictionary(pair => pair.Key, pair => pair.Value.Pair));
        if (name == TextFiles.StandardInput)
        {
            context.Output.Reveal(renewed);
            return ExitCodes.Ok;
        }

        // Replace the target of a symbolic link, not the link.
        var path = context.FullPath(name);
        var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        PrivateFiles.Write(target, renewed.Reveal());
        var rows = fresh.Select(pair => new RenewedCertificate(pair.Key, pair.Value.Roles, pair.Value.NotAfter)).ToList();
        var lines = rows.Select(row =>
                $"{row.Context}: {string.Join(", ", row.Roles)}; valid until {row.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC"
            )
            .Append($"{path}: mode 0600, other contents unchanged");
        context.Output.Write("TalosconfigRenewal", new RenewalResult(path, rows), lines);
        return ExitCodes.Ok;
    }

    private static ClientIdentity Mint(
        TalosClientConfig config,
        ClientCertificate old,
        PemPair ca,
        RenewalOptions options,
        DateTimeOffset now
    )
    {
        var before = ClientIdentity.Load(config.Find(old.Context)!.Client!, $"the context '{old.Context}'");
        return ClientIdentity.MintForTalosconfig(ca, options.Roles ?? before.Roles, options.Life ?? before.Lifetime, now);
    }

    internal sealed record CertificateCheck(string File, IReadOnlyList<CertificateExpiry> Certificates);

    internal sealed record CertificateExpiry(string Context, IReadOnlyList<string> Roles, DateTimeOffset Until, bool Due, string State);

    internal sealed record RenewalResult(string File, IReadOnlyList<RenewedCertificate> Certificates);

    internal sealed record RenewedCertificate(string Context, IReadOnlyList<string> Roles, DateTimeOffset Until);
}

/// <summary>Changes to make when renewing the certificates of a talosconfig; null keeps the current value.</summary>
/// <param name="Context">Renew only this context.</param>
internal sealed record RenewalOptions(IReadOnlyList<string>? Roles, TimeSpan? Life, string? Context);
