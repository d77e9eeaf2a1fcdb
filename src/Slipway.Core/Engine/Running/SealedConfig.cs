using System.Buffers.Text;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.MachineConfig;

namespace Slipway.Core.Running;

/// <summary>Encrypts the former machine configs of a cluster whose secrets are encrypted. A control plane's has all of them.</summary>
internal static class SealedConfig
{
    private const string Header = "# Encrypted with a key from the cluster's secrets, for 'slipway rollback'.\n";

    public static Sensitive Seal(DesiredState desired, string node, Sensitive config) =>
        desired.HasEncryptedSecrets
            ? new(Header + Convert.ToBase64String(SealedFiles.For(desired).Seal(node, [new(node, config.Reveal(), default)])))
            : config;

    /// <summary>Returns a config that is not encrypted as it is.</summary>
    /// <exception cref="SlipwayException">The file is damaged, or the secrets have changed.</exception>
    public static Sensitive Open(DesiredState desired, string node, Sensitive kept)
    {
        if (!kept.Reveal().StartsWith(Header, StringComparison.Ordinal))
        {
            return kept;
        }

        var text = kept.Reveal()[Header.Length..];
        return Base64.IsValid(text) && SealedFiles.For(desired).Open(node, Convert.FromBase64String(text)) is [var config]
            ? new(config.Text)
            : throw new SlipwayException(FailureReason.LocalState, $"the former config of {node} is damaged, or belongs to other secrets")
            {
                Hint = "undo the change in the spec, and run 'slipway up'",
            };
    }
}
