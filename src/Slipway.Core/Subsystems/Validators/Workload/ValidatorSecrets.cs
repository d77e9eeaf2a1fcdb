using Slipway.Core.Support;

namespace Slipway.Core.Validators;

/// <summary>
/// Decides which of a validator's settings may contain a secret. A setting counts as secret unless it is known to be harmless.
/// </summary>
internal static class ValidatorSecrets
{
    private const string HarmlessFields =
        "name image imagePullPolicy imagePullSecrets resources securityContext volumeMounts ports restartPolicy workingDir valueFrom "
        + "envFrom labels nodeSelector affinity priorityClassName runtimeClassName serviceAccountName schedulerName dnsPolicy "
        + "dnsConfig hostAliases hostPath emptyDir configMap secret projected persistentVolumeClaim terminationMessagePolicy tolerations";

    /// <summary>
    /// The minimum length of a value that is treated as a secret. A shorter value is unlikely to be a password, and could appear in an
    /// argument by chance.
    /// </summary>
    private const int Shortest = 6;

    /// <summary>True if the text contains a URL, any part of which may be an API key.</summary>
    public static bool IsInText(string text) => text.Contains("://", StringComparison.Ordinal);

    public static bool IsInVariable(string name, string value) => name != "RUST_LOG" || IsInText(value);

    public static bool IsKnown(AgaveOption option) => option.IsKnown || ClientBuild.AllOptions.ContainsKey(option.Name);

    /// <param name="variables">The variables that may have been expanded into the option's values.</param>
    public static bool IsInOption(AgaveOption option, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var values = string.Join(' ', option.Values);
        var secrets = variables.Where(one => one.Value.Length >= Shortest && IsInVariable(one.Key, one.Value));
        return values.Length > 0
            && (!IsKnown(option) || IsInText(values) || secrets.Any(one => values.Contains(one.Value, StringComparison.Ordinal)));
    }

    /// <summary>Masks the pod's secret settings in its client's log, and anything else that looks like a secret.</summary>
    public static string MaskLog(string log, PodView pod)
    {
        var secrets = PodJson
            .FindContainer(pod.Spec)
            .FieldItems("env")
            .Where(one => IsInVariable(one.FieldText("name"), one.FieldText("value")))
            .Select(one => PodVariables.Unescape(one.FieldText("value")))
            .Concat(pod.Options.Where(option => IsInOption(option, [])).SelectMany(option => option.Values));

        // At startup the client logs its arguments, quoted and one per line, including the values from Secrets.
        log = string.Join('\n', log.Split('\n').Where(line => !line.StartsWith("        \"", StringComparison.Ordinal)));
        foreach (var secret in secrets.Where(one => one.Length >= Shortest).OrderByDescending(one => one.Length))
        {
            log = log.Replace(secret, Sensitive.Mask, StringComparison.Ordinal);
        }

        return SecretPatterns.Mask(log);
    }

    /// <summary>Decides whether the values in and below a pod field may be shown. The outermost field with a decision applies.</summary>
    /// <returns>Null if this field does not decide. By default, numbers and booleans are shown, and strings are hidden.</returns>
    public static bool? ShowsField(string key) =>
        key switch
        {
            "value" or "annotations" or "options" or "volumeAttributes" => false,
            _ when HarmlessFields.Split(' ').Contains(key) => true,
            _ => null,
        };
}
