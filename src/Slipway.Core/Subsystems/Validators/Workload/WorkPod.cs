using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// A pod that runs one program on a stopped validator's disks. It has the validator's image, limits and security context, but no Secrets,
/// sidecars or labels that a Service selects. Its name is fixed, so each node has at most one work pod.
/// </summary>
internal static class WorkPod
{
    public const string Container = "work";

    private const int SecondsToEnd = 10;

    private static readonly string[] s_copied = ["image", "imagePullPolicy", "workingDir", "resources", "securityContext"];

    private static readonly string[] s_volumesWithoutKeys = ["hostPath", "emptyDir", "configMap", "persistentVolumeClaim", "image"];

    public static ManifestId IdOf(StatefulSetView set) => new("v1", "Pod", set.Id.Namespace, $"{set.Id.Name}-work");

    /// <param name="node">The Node's name. The pod bypasses the scheduler, so it also runs on a cordoned node.</param>
    public static Manifest Create(StatefulSetView set, string node, IReadOnlyList<string> command)
    {
        var spec = set.Template.Spec!.DeepClone().AsObject();
        var validator = PodJson.FindContainer(spec)!;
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

        // Kubernetes deletes the pod with its owner, so the pod does not outlive a retired validator.
        var owner = new JsonObject
        {
            ["apiVersion"] = set.Id.ApiVersion,
            ["kind"] = set.Id.Kind,
            ["name"] = set.Id.Name,
            ["uid"] = set.Uid,
        };
        var pod = PolicyJson.Object("v1", "Pod", set.Id.Namespace, IdOf(set).Name, "spec", spec);
        pod.Content["metadata"]!["ownerReferences"] = new JsonArray(owner);
        return pod;
    }

    /// <summary>True if the pod may still write to the disks.</summary>
    public static bool IsActive(PodView? pod) => pod is { HasFinished: false };

    /// <summary>True if an interrupted run left this pod behind with the same command, so the command need not be started again.</summary>
    public static bool CanResume(PodView? pod, StatefulSetView set, IReadOnlyList<string> command) =>
        pod is { Phase: not PodPhase.Failed, IsEnding: false }
        && pod.Spec.FieldItems("containers").FirstOrDefault() is { } container
        && container.FieldText("image") == set.Template.Image
        && JsonNode.DeepEquals(container["command"], ToLiterals(command));

    public static bool HasStarted(PodView pod) => pod.Containers.Any(one => one.IsRunning == true || one.ExitCode is not null);

    /// <returns>Why the program failed or cannot start; null if the pod shows no failure.</returns>
    public static string? FindFailure(PodView pod)
    {
        foreach (var container in pod.InitContainers.Concat(pod.Containers))
        {
            if (container.ExitCode is not (null or 0))
            {
                return $"exit code {container.ExitCode}: {container.Message}";
            }

            if (container.WaitReason is "ImagePullBackOff" or "ErrImageNeverPull" or "InvalidImageName" or "CreateContainerConfigError")
            {
                return container.Message;
            }
        }

        return pod.Phase == PodPhase.Failed ? pod.Message : null;
    }

    private static JsonArray ToLiterals(IEnumerable<string> words) => PolicyJson.Texts(words.Select(word => PodVariables.Escape(word)));

    private static JsonArray Copy(JsonNode parent, string list, Func<JsonNode, bool> stays) =>
        PolicyJson.List(parent.FieldItems(list).Where(stays).Select(item => item.DeepClone()));
}
