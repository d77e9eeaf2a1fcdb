namespace Slipway.Core.Failures;

/// <summary>The advice for a cluster whose CA differs from the CA in its secrets file.</summary>
internal static class CaRotation
{
    public const string Manual = "see docs/how-to/back-up-and-restore.md#rotate-leaked-keys";

    public const string LeftOut = $"if 'talosctl rotate-ca' skipped this node, it still trusts the previous CA ({Manual})";

    public const string WayOn =
        "if 'talosctl rotate-ca' has replaced the CA, make a new secrets file with 'talosctl gen secrets --from-controlplane-config', "
        + $"then run 'slipway up' ({Manual})";
}
