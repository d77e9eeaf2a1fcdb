namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates image registry and image verification documents, following pkg/machinery/config/types/{cri,security}.</summary>
internal static class RegistryRules
{
    private static readonly string[] s_logins = ["username", "identityToken", "auth"];

    public static void Auth(ConfigValue registry)
    {
        registry.Require("name");
        if (s_logins.Count(name => !registry[name].IsEmpty) > 1)
        {
            registry.Error("more than one authentication method is set", "one of username with password, identityToken, or auth");
        }
    }

    public static void Mirror(ConfigValue registry)
    {
        registry.Require("name");
        foreach (var endpoint in registry["endpoints"].Items)
        {
            endpoint.Require("url");
            UrlParts.CheckScheme(endpoint["url"], "http", "https");
        }
    }

    public static void Tls(ConfigValue registry)
    {
        registry.Require("name");
        CertificateRules.Pair(registry["clientIdentity"]);
        if (!registry["ca"].IsEmpty)
        {
            CertificateRules.Check(registry["ca"], "CERTIFICATE");
        }
    }

    public static void ImageVerification(ConfigValue document)
    {
        foreach (var rule in document["rules"].Items)
        {
            rule.Require("image");
            var keyless = rule["keyless"];
            var publicKey = rule["publicKey"];
            var decisions = new[] { rule["skip"].IsTrue, rule["deny"].IsTrue, keyless.IsSet, publicKey.IsSet }.Count(isSet => isSet);
            if (decisions != 1)
            {
                rule.Error(
                    decisions == 0 ? "the rule has no action" : "the rule has more than one action",
                    "one of skip: true, deny: true, keyless and publicKey"
                );
            }

            if (keyless.IsSet)
            {
                keyless.Require("issuer");
                if (keyless["subject"].IsEmpty && keyless["subjectRegex"].IsEmpty)
                {
                    keyless.Error("no signer is named", "subject or subjectRegex");
                }
            }

            if (publicKey.IsSet)
            {
                publicKey.Require("certificate");
            }
        }
    }
}
