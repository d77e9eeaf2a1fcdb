namespace Slipway.Core.Validators;

/// <summary>Says which of a validator's settings may hold a secret: all that are not known to be harmless.</summary>
internal static class ValidatorSecrets
{
    private const string HarmlessFields =
        "name image imagePullPolicy imagePullSecrets resources securityContext volumeMounts ports restartPolicy workingDir valueFrom "
        + "envFrom labels nodeSelector affinity priorityClassName runtimeClassName serviceAccountName schedulerName dnsPolicy "
        + "dnsConfig hostAliases hostPath emptyDir configMap secret projected persistentVolumeClaim terminationMessagePolicy tolerations";

    /// <summary>A shorter value is no password, and would turn up in an argument by chance.</summary>
    private const int Shortest = 6;

    /// <summary>Any part of a URL may be a key.</summary>
    public static bool IsInText(string text) => text.Contains("://", StringComparison.Ordinal);

    public static bool IsInVariable(string name, string value) => name != "RUST_LOG" || IsInText(value);

    /// <param name="variables">Those that the option's values may be made of.</param>
    public static bool IsInOption(AgaveOption option, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var isKnown = option.IsKnown || JitoOptions.Names.Contains(option.Name);
        var values = string.Join(' ', option.Values);
        var secrets = variables.Where(one => one.Value.Length >= Shortest && IsInVariable(one.Key, one.Value));
        return values.Length > 0
            && (!isKnown || IsInText(values) || secrets.Any(one => values.Contains(one.Value, StringComparison.Ordinal)));
    }

    /// <summary>Tells whether the values in and below a field of a pod are shown. The outermost field that says so decides.</summary>
    /// <returns>Null where it does not say: then numbers and booleans are shown, and texts are not.</returns>
    public static bool? ShowsField(string key) =>
        key switch
        {
            "value" or "annotations" or "options" or "volumeAttributes" => false,
            _ when HarmlessFields.Split(' ').Contains(key) => true,
            _ => null,
        };
}
