using Slipway.Core.Spec;

namespace Slipway.Core.Tests.Checks.Refusals;

/// <summary>Talos encrypts a volume when it formats it, and never later.</summary>
public sealed class VolumeRefusalsTests
{
    private const string Plain = "machine: {type: worker}\n";
    private const string Encryption = "{provider: luks2, keys: [{slot: 0, nodeID: {}}]}";
    private const string Ephemeral =
        $"{Plain}---\n{{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, encryption: {Encryption}}}\n";
    private const string Raw = $"{Plain}---\n{{apiVersion: v1alpha1, kind: RawVolumeConfig, name: ledger, encryption: {Encryption}}}\n";

    [Theory]
    [InlineData(Plain, Ephemeral, "the volume EPHEMERAL is not encrypted, and cannot become encrypted")]
    [InlineData(Ephemeral, Plain, "the volume EPHEMERAL is encrypted, and cannot become not encrypted")]
    [InlineData(
        Plain,
        $"machine: {{type: worker, systemDiskEncryption: {{state: {Encryption}}}}}\n",
        "the volume STATE is not encrypted, and cannot become encrypted"
    )]
    [InlineData(
        Raw,
        $"{Plain}---\n{{apiVersion: v1alpha1, kind: RawVolumeConfig, name: ledger}}\n",
        "the volume ledger is encrypted, and cannot become not encrypted"
    )]
    public void The_encryption_of_a_filled_volume_stays_as_it_is(string live, string wanted, string message)
    {
        var refusal = Assert.Single(TrustRefusalsTests.Find("1.13.9", live, wanted, role: NodeRole.Worker));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
        Assert.Contains("wipe one node at a time", refusal.Hint, StringComparison.Ordinal);
        Assert.Contains("slipway node reset", refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_volume_may_be_encrypted_and_an_old_one_may_go()
    {
        Assert.Empty(TrustRefusalsTests.Find("1.13.9", Plain, Raw));
        Assert.Empty(TrustRefusalsTests.Find("1.13.9", Raw, Plain));
    }

    [Fact]
    public void Keys_are_exchanged_one_after_the_other()
    {
        const string key = "keys: [{slot: 0, nodeID: {}}";
        var added = Ephemeral.Replace(key, $"{key}, {{slot: 1, static: {{passphrase: hush}}}}", StringComparison.Ordinal);
        var other = Ephemeral.Replace(key, "keys: [{slot: 1, static: {passphrase: hush}}", StringComparison.Ordinal);

        Assert.Empty(TrustRefusalsTests.Find("1.13.9", Ephemeral, added));
        Assert.Empty(TrustRefusalsTests.Find("1.13.9", added, other));
        var refusal = Assert.Single(TrustRefusalsTests.Find("1.13.9", Ephemeral, other));
        Assert.StartsWith("add the new key in another slot", refusal.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", refusal.ToString() + refusal.Found + refusal.Hint, StringComparison.Ordinal);
    }
}
