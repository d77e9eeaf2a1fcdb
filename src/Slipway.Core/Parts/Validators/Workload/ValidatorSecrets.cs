using Slipway.Core.Support;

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

    public static bool IsKnown(AgaveOption option) => option.IsKnown || ClientBuild.AllOptions.ContainsKey(option.Name);

    /// <param name="variables">Those that the option's values may be made of.</param>
    public static bool IsInOption(AgaveOption option, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var values = string.Join(' ', option.Values);
        var secrets = variables.Where(one => one.Value.Length >= Shortest && IsInVariable(one.Key, one.Value));
        return values.Length > 0
            && (!IsKnown(option) || IsInText(values) || secrets.Any(one => values.Contains(one.Value, StringComparison.Ordinal)));
    }

    /// <summary>Masks the secrets of a pod's settings in its client's log, and all that has the form of a secret.</summary>
    public static string MaskLog(string log, PodView pod)
    {
        var secrets = PodJson
            .FindContainer(pod.Spec)
            .FieldItems("env")
            .Where(one => IsInVariable(one.FieldText("name"), one.FieldText("value")))
            .Select(one => PodVariables.Unescape(one.FieldText("value")))
            .Concat(pod.Options.Where(option => IsInOption(option, [])).SelectMany(option => option.Values));

        // At its start the client lists its arguments, one a line and in quotes, with the values of Secrets filled in.
        log = string.Join('\n', log.Split('\n').Where(line => !line.StartsWith("        \"", StringComparison.Ordinal)));
        foreach (var secret in secrets.Where(one => one.Length >= Shortest).OrderByDescending(one => one.Length))
        {
            log = log.Replace(secret, Sensitive.Mask, StringComparison.Ordinal);
        }

        return SecretPatterns.Mask(log);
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
