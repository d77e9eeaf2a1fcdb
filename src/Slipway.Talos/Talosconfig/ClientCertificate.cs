using Slipway.Talos.Pki;

namespace Slipway.Talos.Talosconfig;

/// <summary>Validity of the client certificate in one context of a talosconfig.</summary>
/// <param name="Context">The context's name.</param>
/// <param name="Roles">Such as <c>os:admin</c>.</param>
public sealed record ClientCertificate(string Context, IReadOnlyList<string> Roles, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    /// <summary>
    /// How long before expiry a renewal is due. For short-lived certificates, it is due in the last third of their lifetime.
    /// </summary>
    private static readonly TimeSpan s_longestNotice = TimeSpan.FromDays(30);

    /// <summary>Time from which the certificate should be renewed.</summary>
    public DateTimeOffset DueFrom
    {
        get
        {
            var third = (NotAfter - NotBefore) / 3;
            return third < s_longestNotice ? NotAfter - third : NotAfter - s_longestNotice;
        }
    }

    public bool IsDue(DateTimeOffset now) => now >= DueFrom;

    /// <summary>For example <c>expires in 12 days, on 2027-01-31</c>.</summary>
    public string Describe(DateTimeOffset now)
    {
        var left = NotAfter - now;
        var on = NotAfter.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", System.Globalization.CultureInfo.InvariantCulture);
        return left <= TimeSpan.Zero ? $"expired on {on}"
            : now < NotBefore ? $"not valid before {NotBefore.UtcDateTime:yyyy-MM-dd HH:mm} UTC"
            : $"expires in {Rough(left)}, on {on}";
    }

    /// <summary>Reads the client certificates of all contexts, or only of the contexts that use the given CA.</summary>
    /// <exception cref="Core.Failures.SlipwayException">A certificate cannot be read.</exception>
    public static IReadOnlyList<ClientCertificate> ReadAll(TalosClientConfig config, string? ca = null) =>
        [
            .. from pair in config.Contexts
            where pair.Value.Client is not null && (ca is null || pair.Value.Ca?.Trim() == ca.Trim())
            let identity = ClientIdentity.Load(pair.Value.Client!, $"the context '{pair.Key}'")
            select new ClientCertificate(pair.Key, identity.Roles, identity.NotBefore, identity.NotAfter),
        ];

    private static string Rough(TimeSpan left) =>
        left switch
        {
            { TotalDays: >= 2 } => $"{(int)left.TotalDays} days",
            { TotalHours: >= 2 } => $"{(int)left.TotalHours} hours",
            _ => $"{(int)Math.Ceiling(left.TotalMinutes)} minutes",
        };
}
