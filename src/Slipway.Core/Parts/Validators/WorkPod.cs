using System.Text.Json.Nodes;
using Slipway.Core.Policies;

namespace Slipway.Core.Validators;

/// <summary>
/// A work pod runs one program on a stopped validator's disks. It has the validator's image, limits and rights, but no Secret, no sidecar,
/// and no label that a Service selects. Its name is fixed, so a node has one at most.
/// </summary>
internal static class WorkPod
{
    public const string Container = "work";

    private const int SecondsToEnd = 10;

    private static readonly string[] s_copied = ["image", "imagePullPolicy", "workingDir", "resources", "securityContext"];

    private static readonly string[] s_volumesWithoutKeys = ["hostPath", "emptyDir", "configMap", "persistentVolumeClaim", "image"];

    public static ManifestId IdOf(Manifest set) => new("v1", "Pod", set.Id.Namespace, $"{set.Id.Name}-work");

    /// <param name="node">Its name in Kubernetes. The pod does not pass the scheduler, so it also runs on a node that is cordoned.</param>
    public static Manifest Create(Manifest set, string node, IReadOnlyList<string> command)
    {
        var spec = ValidatorPlanner.Template(set)!["spec"]!.DeepClone().AsObject();
        var validator = SpecValidators.FindContainer(spec)!;
        spec["volumes"] = Copy(spec, "volumes", volume => volume.FieldKeys().Intersect(s_volumesWithoutKeys).Any());
        var volumes = spec.FieldItems("volumes").Select(volume => volume.FieldText("name")).ToHashSet();
        var container = new JsonObject
        {
            ["name"] = Container,
            ["command"] = ToLiterals(command),
            ["env"] = Copy(validator, "env", variable => variable.Field("valueFrom", "secretKeyRef") is null),
            ["envFrom"] = Copy(validator, "envFrom", source => source.Field("secretRef") is null),
            ["volumeMounts"] = Copy(validator, "volumeMounts", mount => volumes.Contains(mount.FieldText("name"))),
        };
        foreach (var field in s_copied.Where(validator.ContainsKey))
        {
            container[field] = validator[field]?.DeepClone();
        }

        spec["containers"] = new JsonArray(container);
        spec["initContainers"] = Copy(spec, "initContainers", other => other.FieldText("name") == ValidatorPod.DiskCheck);
        spec["nodeName"] = node;
        spec["restartPolicy"] = "Never";
        spec["automountServiceAccountToken"] = false;
        spec["terminationGracePeriodSeconds"] = SecondsToEnd;

        // Kubernetes deletes the pod with its owner, so it does not outlast a validator that is retired.
        var owner = new JsonObject
        {
            ["apiVersion"] = set.Id.ApiVersion,
            ["kind"] = set.Id.Kind,
            ["name"] = set.Id.Name,
            ["uid"] = set.Content.FieldText("metadata", "uid"),
        };
        var pod = PolicyJson.Object("v1", "Pod", set.Id.Namespace, IdOf(set).Name, "spec", spec);
        pod.Content["metadata"]!["ownerReferences"] = new JsonArray(owner);
        return pod;
    }

    /// <summary>Tells whether the pod may still write to the disks.</summary>
    public static bool IsActive(JsonObject? pod) => pod is not null && pod.FieldText("status", "phase") is not ("Succeeded" or "Failed");

    /// <summary>Tells whether an interrupted run has left this pod with the same command, which is then not started again.</summary>
    public static bool CanResume(JsonObject? pod, Manifest set, IReadOnlyList<string> command) =>
        pod.FieldItems("spec", "containers").FirstOrDefault() is { } container
        && pod.FieldText("status", "phase") != "Failed"
        && pod.Field("metadata", "deletionTimestamp") is null
        && container.FieldText("image") == ValidatorSettings.FindImage(ValidatorPlanner.Template(set))
        && JsonNode.DeepEquals(container["command"], ToLiterals(command));

    public static bool HasStarted(JsonObject pod) =>
        pod.FieldItems("status", "containerStatuses")
            .Any(one => (one.Field("state", "running") ?? one.Field("state", "terminated")) is not null);

    /// <returns>Why the program has failed or will not start; null while there is no such sign.</returns>
    public static string? FindFailure(JsonObject pod)
    {
        foreach (var container in pod.FieldItems("status", "initContainerStatuses").Concat(pod.FieldItems("status", "containerStatuses")))
        {
            var (end, wait) = (container.Field("state", "terminated"), container.Field("state", "waiting"));
            if (end.FieldText("exitCode") is not ("" or "0") and var code)
            {
                return $"exit code {code}: {Explain(end)}";
            }

            if (wait.FieldText("reason") is "ImagePullBackOff" or "ErrImageNeverPull" or "InvalidImageName" or "CreateContainerConfigError")
            {
                return Explain(wait);
            }
        }

        return pod.FieldText("status", "phase") == "Failed" ? Explain(pod["status"]) : null;

        static string Explain(JsonNode? state) => $"{state.Field("message") ?? state.Field("reason")}".Trim();
    }

    private static JsonArray ToLiterals(IEnumerable<string> words) => PolicyJson.Texts(words.Select(word => PodVariables.Escape(word)));

    private static JsonArray Copy(JsonNode parent, string list, Func<JsonNode, bool> stays) =>
        PolicyJson.List(parent.FieldItems(list).Where(stays).Select(item => item.DeepClone()));
}
