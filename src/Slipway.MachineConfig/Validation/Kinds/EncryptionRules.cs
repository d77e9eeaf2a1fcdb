namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates volume encryption, following pkg/machinery/config/types/block/encryption.go and v1alpha1_validation.go.</summary>
internal static class EncryptionRules
{
    private const int LastPcr = 23;

    private static readonly string[] s_keyTypes = ["static", "nodeID", "kms", "tpm"];

    public static void Check(ConfigValue encryption)
    {
        // Encryption is enabled by setting a provider or a key. With neither, the other fields are ignored.
        if (encryption["provider"].IsEmpty && encryption["keys"].HasNothing)
        {
            return;
        }

        if (!encryption["provider"].Is("luks2"))
        {
            encryption["provider"].Error("provider is missing", "luks2");
        }

        Keys(encryption);
    }

    public static void Keys(ConfigValue encryption)
    {
        encryption.Require("keys");
        ValueChecks.Distinct(encryption["keys"].Items, key => key["slot"].Number, "another key already uses this slot");
        foreach (var key in encryption["keys"].Items)
        {
            if (!s_keyTypes.Any(name => key[name].IsSet))
            {
                key.Error("the key has no source", $"one of {string.Join(", ", s_keyTypes)}");
            }

            foreach (
                var pcr in key["tpm"]["options"]["pcrs"].Items.Where(pcr => pcr.Number is < 0 or > LastPcr && pcr.Talos.IsAtLeast(1, 12))
            )
            {
                pcr.Error($"a TPM has no register {pcr.Text}", $"a number from 0 to {LastPcr}");
            }
        }
    }
}
