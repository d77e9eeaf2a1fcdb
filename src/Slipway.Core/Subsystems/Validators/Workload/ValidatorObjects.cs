using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Daemon;

namespace Slipway.Core.Validators;

/// <summary>
/// Creates the Kubernetes objects of the spec's validators. Each node gets the StatefulSet that 'validator manifest' would print, except
/// that the pod reads its holder record to choose its identity.
/// </summary>
internal static class ValidatorObjects
{
    public const string Container = "validator";

    /// <summary>
    /// The annotation with a checksum of the pod template's settings. A change to the scripts alone does not change it. A pod needs a
    /// restart if its checksum differs from its template's.
    /// </summary>
    public const string Checksum = "slipway.dev/checksum";

    /// <summary>
    /// The annotation with the hash of the template without its scripts. Templates from older Slipway releases (state format 4) lack it.
    /// </summary>
    private const string SettingsChecksum = "slipway.dev/settings";

    /// <summary>The annotation with the hash of <see cref="ValidatorSettings.Rest"/>.</summary>
    public const string RestChecksum = "slipway.dev/rest";

    public static bool IsChecksum(string annotation) => annotation is Checksum or SettingsChecksum or RestChecksum;

    /// <summary>Returns the validator's target name in plans. The slash keeps it distinct from any node's name.</summary>
    public static string TargetOf(string validator) => $"validator/{validator}";

    public static ManifestId SecretOf(ValidatorSpec validator) => new("v1", "Secret", validator.Namespace, validator.Secret);

    /// <summary>
    /// Creates the ConfigMap with the current term, a counter that increases with every identity switch. A pod checks it at startup, and
    /// treats a holder record with a lower term as revoked.
    /// </summary>
    public static Manifest Term(string validator, string ns, long term) =>
        PolicyJson.Object(
            "v1",
            "ConfigMap",
            ns,
            $"{validator}-holder",
            "data",
            new JsonObject { [HolderScripts.TermKey] = term.ToString(CultureInfo.InvariantCulture) }
        ) with
        {
            ForcesConflicts = true,
        };

    /// <summary>Creates the desired StatefulSet for a node.</summary>
    /// <param name="live">
    /// The deployed member, or null. Its immutable selector is kept, and so is its checksum if the settings are unchanged.
    /// </param>
    public static Manifest StatefulSet(ClusterSpec spec, ValidatorSpec validator, NodeSpec node, string memory, PairMember? live = null)
    {
        var line = new NodeCommandLine(spec, validator, node.Name);
        var request = line.Request with { Memory = memory };
        var set = Create(spec, validator, node, request, live?.Set.Selector);
        var template = set.Content["spec"]!["template"]!.AsObject();
        var arguments = new AgaveArguments(spec, node, request);
        var settings = HashWithScriptsOf(null, _ => { });
        var same = Array.Find([live?.Pod, live?.Set.Template], HasSameSettings);

        Patch(template);
        var checksums = new JsonObject
        {
            [Checksum] = same?.Checksum ?? settings,
            [SettingsChecksum] = settings,
            [RestChecksum] = Hash(ValidatorSettings.Rest(template)),
        };
        PodPatch.Apply(template["metadata"]!.AsObject(), new JsonObject { ["annotations"] = checksums });
        return set;

        // Older Slipway releases (state format 4) used the hash of the whole template as the checksum, including their scripts.
        bool HasSettings(PodView other, Action<JsonArray> editArguments) =>
            other.FindAnnotation(SettingsChecksum) == HashWithScriptsOf(null, editArguments)
            || other.Checksum == HashWithScriptsOf(other, editArguments);

        // A client that differs only in Slipway's defaults runs on, and gets them at its next start.
        bool HasSameSettings(PodView? other) =>
            other is not null && (HasSettings(other, _ => { }) || HasSettings(other, words => CopyDefaults(other, words)));

        void CopyDefaults(PodView other, JsonArray words)
        {
            var otherWords = PodJson.FindContainer(other.Spec).FieldItems("args").Select(word => $"{word}").ToList();
            if (arguments.Find(AgaveOption.RpcAddress) is null && !otherWords.Contains(AgaveArguments.RpcOnAllAddresses))
            {
                words.RemoveAll(word => $"{word}" == AgaveArguments.RpcOnAllAddresses);
            }

            if (line.HasDefaultKnownValidators)
            {
                ReplaceKnownValidators(words, otherWords);
            }
        }

        // Hashes the template with the other pod's scripts. The user's patch is applied afterwards, so that a probe from the patch still
        // counts as a setting.
        string HashWithScriptsOf(PodView? other, Action<JsonArray> editArguments)
        {
            var copy = template.DeepClone().AsObject();
            CopyScripts(other?.Spec, copy["spec"]!);
            var words = PodJson.FindContainer(copy["spec"])!["args"]!.AsArray();
            editArguments(words);
            if (arguments.DisablesZeroCopy)
            {
                // Leave --no-xdp-zero-copy out of the hash. It matters only at the next start, so adding it must not restart a running
                // client.
                words.RemoveAll(word => $"{word}" == AgaveOption.NoXdpZeroCopy);
            }

            Patch(copy);
            return Hash(copy);
        }

        void Patch(JsonObject pod)
        {
            var labels = pod["metadata"]!["labels"]!.AsObject();
            var unpatched = pod["spec"]!.DeepClone();
            PodPatch.Apply(pod, ReadPatch(validator));
            ExclusiveCpus.Keep(pod["spec"]!.AsObject(), unpatched);
            PodPatch.Apply(labels, set.Content["spec"]!["selector"]!["matchLabels"]!.AsObject());
            labels[ValidatorManifest.PairLabel] = validator.Name;
        }

        static string Hash(JsonNode part) => SpecChecksum.Hash([part.ToJsonString()]);
    }

    public static JsonObject ReadPatch(ValidatorSpec validator) =>
        validator.Patch?.Inline is { } text && YamlValues.ReadAll("patch", text, []) is [var patch] ? patch : [];

    private static Manifest Create(ClusterSpec spec, ValidatorSpec validator, NodeSpec node, ValidatorRequest request, JsonObject? selector)
    {
        var votes = validator.VoteAccount is not null;
        var set = ValidatorManifest.Create(
            spec,
            node,
            votes ? request with { Arguments = [.. request.Arguments, HolderScripts.Identity] } : request
        )[^1];
        var pod = set.Content["spec"]!["template"]!["spec"]!;
        pod["volumes"]![0]!["secret"]!["secretName"] = validator.Secret;
        if (votes)
        {
            ObeyRecord(pod, validator, node);
        }

        if (selector is not null)
        {
            set.Content["spec"]!["selector"]!["matchLabels"] = selector.DeepClone();
        }

        set.Content["metadata"]!["labels"]![ValidatorManifest.PairLabel] = validator.Name;
        return set;
    }

    /// <summary>
    /// Copies the scripts from another pod, or clears them if that pod is null. The start script's arguments are kept, because no other
    /// field lists the CPUs to avoid.
    /// </summary>
    private static void CopyScripts(JsonNode? from, JsonNode to)
    {
        var source = PodJson.FindContainer(from);
        var target = PodJson.FindContainer(to)!;
        var diskCheck = (from?["initContainers"] as JsonArray)?.FirstOrDefault(other => $"{other?["name"]}" == ValidatorPod.DiskCheck);
        target["command"]![2] = (source?["command"] as JsonArray)?.ElementAtOrDefault(2)?.DeepClone();
        target["readinessProbe"]!["exec"]!["command"] = source?["readinessProbe"]?["exec"]?["command"]?.DeepClone();
        to["initContainers"]![0]!["command"] = diskCheck?["command"]?.DeepClone();
    }

    private static void ReplaceKnownValidators(JsonArray words, List<string> otherWords)
    {
        var position = words.TakeWhile(word => !IsKnownValidator($"{word}")).Count();
        words.RemoveAll(word => IsKnownValidator($"{word}"));
        foreach (var word in otherWords.Where(IsKnownValidator))
        {
            words.Insert(position++, (JsonNode)word);
        }

        static bool IsKnownValidator(string word) => word.StartsWith($"{AgaveOption.KnownValidator}=", StringComparison.Ordinal);
    }

    private static void ObeyRecord(JsonNode pod, ValidatorSpec validator, NodeSpec node)
    {
        const string Volume = "holder";
        var container = PodJson.FindContainer(pod)!;
        container["command"]![2] =
            $"key={HolderScripts.KeyOf(node.Name, validator.VoteAccount!)}\n" + HolderScripts.Choose + ValidatorScripts.Start;
        container["volumeMounts"]!.AsArray().Add((JsonNode)new JsonObject { ["name"] = Volume, ["mountPath"] = HolderScripts.TermFolder });
        var map = new JsonObject { ["name"] = Term(validator.Name, validator.Namespace, 0).Id.Name, ["optional"] = true };
        pod["volumes"]!.AsArray().Add((JsonNode)new JsonObject { ["name"] = Volume, ["configMap"] = map });
    }
}
