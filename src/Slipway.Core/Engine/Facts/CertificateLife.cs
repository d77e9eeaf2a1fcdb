using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Observing;

/// <summary>When a certificate expires, and when its renewal becomes due.</summary>
/// <param name="Name">The certificate's file in the state folder, its Secret, <c>talos-ca</c> or <c>kubernetes-ca</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CertificateLife(string Name, DateTimeOffset RenewFrom, DateTimeOffset Expires)
{
    /// <summary>
    /// How long before expiry renewal becomes due. An operator who runs Slipway once a month then never encounters an expired certificate.
    /// </summary>
    internal static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    /// <summary>True when <see cref="RenewFrom"/> had passed at the time of the check.</summary>
    public bool IsDue { get; private init; }

    internal string Day => Expires.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <returns>Null if the text is not a certificate.</returns>
    internal static CertificateLife? FromPem(string name, string pem, DateTimeOffset now)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            DateTimeOffset begins = certificate.NotBefore.ToUniversalTime();
            DateTimeOffset expires = certificate.NotAfter.ToUniversalTime();
            // Limit the renewal period to a third of the lifetime. A short-lived certificate would otherwise be due as soon as it is
            // renewed.
            var third = (expires - begins) / 3;
            var renewFrom = expires - (third < Notice ? third : Notice);
            return new CertificateLife(name, renewFrom, expires) { IsDue = now >= renewFrom };
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="FromPem"/>
    internal static CertificateLife? FromBase64(string name, string? text, DateTimeOffset now) =>
        Base64Text.Decode(text ?? "") is { } pem ? FromPem(name, pem, now) : null;
}
