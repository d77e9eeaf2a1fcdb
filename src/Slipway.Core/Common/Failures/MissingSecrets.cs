namespace Slipway.Core.Failures;

/// <summary>The advice for a cluster whose secrets file does not exist on this machine.</summary>
internal static class MissingSecrets
{
    public static NextStep Step { get; } =
        NextStep.Do(
            new ManualStep.RestoreSecrets(),
            "copy the cluster's secrets file here, or set its path in the spec (secrets). If the file is lost, "
                + "'slipway import --talosconfig TALOSCONFIG --dir NEW_DIRECTORY' reads the secrets from a running cluster "
                + "(see docs/how-to/regain-access.md#recover-a-lost-secrets-file)"
        );

    /// <summary>The same advice, for a command that does not know whether the cluster has been built.</summary>
    public static NextStep StepUnlessNew { get; } = Step.Append(". For a new cluster, 'slipway up' creates it on the first run");
}
