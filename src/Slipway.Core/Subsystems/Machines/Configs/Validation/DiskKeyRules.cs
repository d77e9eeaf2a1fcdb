using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Finds disk encryption keys that Talos cannot create on a machine (Talos: internal/pkg/encryption/keys).</summary>
internal static class DiskKeyRules
{
    private const string Setting = "checkSecurebootStatusOnEnroll";

    /// <summary>
    /// Warns about a TPM key without Secure Boot. Talos seals every TPM key to a public key that only a signed image contains
    /// (secureboot/tpm2/seal.go).
    /// </summary>
    public static void CheckTpm(ValidationContext config, RenderRequest request)
    {
        if (FindKey(config, "tpm") is { } key && !NodeImage.Select(request.Spec, request.Node).HasSignedReference)
        {
            config.Warning(
                key,
                "tpm",
                "this key needs Secure Boot, and the installer is not signed for it: Talos would never create the volume",
                "talos.secureBoot: true",
                "use Secure Boot, or a key of the kind nodeID or kms"
            );
        }
    }

    public static void CheckNodeId(ValidationContext config, RenderRequest request)
    {
        if (
            request.Node.Identity.Uuid is { } uuid
            && uuid.CountBy(digit => digit).Any(digit => digit.Value > uuid.Length / 2)
            && FindKey(config, "nodeID") is { } key
        )
        {
            config.Warning(
                key,
                "nodeID",
                $"Talos makes no key from the UUID of {request.Node.Name}, so this key cannot encrypt a volume",
                "a UUID in which no digit appears more than 18 times",
                "use a key of the kind kms on this machine, or tpm with Secure Boot"
            );
        }
    }

    public static bool NeedsSecureBoot(string config) =>
        config.Contains(Setting, StringComparison.Ordinal)
        && FindAll(YamlText.Load("config", config, new List<Diagnostic>()).OfType<YamlMappingNode>(), Setting).Any(Scalars.IsTrue);

    private static YamlMappingNode? FindKey(ValidationContext config, string kind) =>
        FindAll(config.Documents.Select(document => document.Root), kind).OfType<YamlMappingNode>().FirstOrDefault();

    private static IEnumerable<YamlNode> FindAll(IEnumerable<YamlMappingNode> documents, string name) =>
        documents
            .SelectMany(root => (root.Find("encryption") ?? root.FindPath("machine.systemDiskEncryption"))?.AllNodes ?? [])
            .OfType<YamlMappingNode>()
            .Select(mapping => mapping.Find(name))
            .OfType<YamlNode>();
}
