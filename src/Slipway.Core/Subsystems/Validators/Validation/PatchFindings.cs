using System.Text.Json.Nodes;
using static Slipway.Core.Validators.PodFinding;
using static Slipway.Core.Validators.PodResources;

namespace Slipway.Core.Validators;

/// <summary>Checks a validator's patch: first its structure, then the patched pod.</summary>
internal static class PatchFindings
{
    private static readonly string[] s_reservedContainerFields = ["command", "args", "image"];

    private static readonly string[] s_reservedPodFields = ["nodeSelector", "nodeName", "hostNetwork"];

    /// <summary>Used to detect typos. Kubernetes validates all other fields.</summary>
    private static readonly string[] s_commonPodFields =
    [
        "containers",
        "initContainers",
        "volumes",
        "tolerations",
        "securityContext",
        "imagePullSecrets",
        "priorityClassName",
        "runtimeClassName",
        "serviceAccountName",
        "serviceAccount",
    ];

    private static readonly string[] s_containerLists = ["containers", "initContainers"];

    /// <summary>Finds the errors that prevent a patch from being applied at all.</summary>
    public static IEnumerable<PodFinding> CheckForm(JsonObject patch)
    {
        var pod = patch["spec"] as JsonObject ?? [];
        return [.. CheckTopLevel(patch), .. CheckMetadata(patch), .. CheckPodFields(pod), .. CheckContainers(pod)];
    }

    public static IEnumerable<PodFinding> CheckPod(FinalPod pod, JsonObject patch)
    {
        List<PodFinding> findings = [.. CheckVolumes(pod)];
        if (pod.OwnCpus > 0 && patch.Count > 0)
        {
            findings.AddRange(CheckOverruled(pod, patch["spec"]));
            findings.AddRange(CheckCpuCapacity(pod));
        }

        return findings;
    }

    private static IEnumerable<PodFinding> CheckTopLevel(JsonObject patch)
    {
        foreach (var (key, _) in patch.Where(field => field.Key is not ("metadata" or "spec") || field.Value is not JsonObject))
        {
            yield return Error(
                $"patch.{key}",
                $"'{key}' is no part of a pod, or no mapping",
                "metadata or spec, as in spec: {containers: […]}"
            );
        }
    }

    private static IEnumerable<PodFinding> CheckMetadata(JsonObject patch)
    {
        foreach (var (key, value) in patch["metadata"] as JsonObject ?? [])
        {
            if (key is not ("labels" or "annotations") || value is not JsonObject)
            {
                yield return Error(
                    $"patch.metadata.{key}",
                    $"metadata.{key} cannot be patched so",
                    "labels or annotations, each a mapping"
                );
            }
        }
    }

    private static IEnumerable<PodFinding> CheckPodFields(JsonObject pod)
    {
        foreach (var key in pod.Select(field => field.Key).Except(s_commonPodFields))
        {
            if (DidYouMean.Hint(key, s_commonPodFields) is { } hint)
            {
                yield return Error($"patch.spec.{key}", $"a pod has no field spec.{key}", "a field of a pod's spec", hint);
            }
        }

        foreach (var key in s_reservedPodFields.Where(pod.ContainsKey))
        {
            yield return Error($"patch.spec.{key}", $"spec.{key} cannot be patched", "a pod on the validator's own node, in its network");
        }

        foreach (var key in s_containerLists.Append("volumes").Where(pod.ContainsKey))
        {
            if (pod[key] is not JsonArray items || items.Any(item => (item as JsonObject)?["name"] is not JsonValue))
            {
                yield return Error($"patch.spec.{key}", $"spec.{key} is no list of items with a name", "such as [{name: exporter, …}]");
            }
        }
    }

    private static IEnumerable<PodFinding> CheckContainers(JsonObject pod)
    {
        foreach (var (path, container) in ListContainers(pod))
        {
            var name = $"{container["name"]}";
            if (name == ValidatorObjects.Container && s_reservedContainerFields.FirstOrDefault(container.ContainsKey) is { } key)
            {
                yield return Error($"{path}.{key}", $"the validator's {key} cannot be patched", "the keys image and arguments");
            }

            var isAdded = name is not (ValidatorObjects.Container or ValidatorPod.DiskCheck);
            if (isAdded && !container.ContainsKey("image"))
            {
                yield return Error(path, $"the container {name} has no image", $"an image, or the name {ValidatorObjects.Container}");
            }

            var limits = (container["resources"] as JsonObject)?["limits"] as JsonObject;
            if (isAdded && container.ContainsKey("image") && (limits?["cpu"] is null || limits["memory"] is null))
            {
                yield return Error(
                    path,
                    $"the container {name} has no limits, and Kubernetes would then give the validator no CPUs of its own",
                    "resources: {limits: {cpu: 200m, memory: 256Mi}}"
                );
            }
        }
    }

    private static IEnumerable<(string Path, JsonObject Container)> ListContainers(JsonNode? pod) =>
        from list in s_containerLists
        from container in pod.FieldItems(list).OfType<JsonObject>()
        select ($"patch.spec.{list}.{container["name"]}", container);

    private static IEnumerable<PodFinding> CheckVolumes(FinalPod pod)
    {
        var volumes = pod.Content.FieldItems("volumes").Select(volume => volume.FieldText("name")).ToList();
        foreach (var (path, container) in ListContainers(pod.Content))
        {
            foreach (var name in container.FieldItems("volumeMounts").Select(mount => mount.FieldText("name")).Except(volumes))
            {
                yield return Warning(
                    $"{path}.volumeMounts.{name}",
                    $"the pod has no volume '{name}', so Kubernetes refuses it",
                    $"one of {string.Join(", ", volumes)}"
                );
            }
        }

        if (pod.FindMount(AgaveArguments.DefaultLedger) is not null && !pod.IsOnDataDisk(AgaveArguments.DefaultLedger))
        {
            yield return Warning(
                "patch.spec.volumes",
                "the patch takes the ledger off its data disk, and with it the vote history",
                "the volume ledger as it is"
            );
        }
    }

    /// <summary>
    /// Warns where <see cref="ExclusiveCpus"/> has overridden the patch's resources, or could not preserve the exclusive CPUs.
    /// </summary>
    private static IEnumerable<PodFinding> CheckOverruled(FinalPod pod, JsonNode? patch)
    {
        const string Expected = "limits for cpu and memory, no other requests, and whole CPUs for the validator";
        if (patch.FieldKeys("resources").Any())
        {
            yield return Warning(
                "patch.spec.resources",
                "these would cost the validator its own CPUs, and are left out",
                "resources for each container"
            );
        }

        foreach (var (path, written) in ListContainers(patch).Where(one => one.Container.ContainsKey("resources")))
        {
            var final = ListContainers(pod.Content).First(one => one.Path == path).Container;
            var asWritten = final.DeepClone().AsObject();
            PodPatch.Apply(asWritten, written);
            if (ExclusiveCpus.FindLimit(final, Cpu) is null || ExclusiveCpus.FindLimit(final, Memory) is null)
            {
                yield return Warning(
                    $"{path}.resources",
                    "a limit is no amount above 0, so the validator gets no CPUs of its own",
                    Expected
                );
            }
            else if (!JsonNode.DeepEquals(asWritten["resources"], final["resources"]))
            {
                yield return Warning(
                    $"{path}.resources",
                    $"these would cost the validator its own CPUs, so {final["name"]} requests its full limits, "
                        + $"with cpu: {ExclusiveCpus.FindLimit(final, Cpu)}",
                    Expected
                );
            }
        }
    }

    /// <summary>Warns of CPU requests that the node cannot satisfy. The node's other pods are ignored here; a plan counts them.</summary>
    private static IEnumerable<PodFinding> CheckCpuCapacity(FinalPod pod)
    {
        var cpus = pod.Node.Layout!.Cpus!;
        var needed = Sum(pod.Content, Cpu);
        if (needed >= cpus.Workload.Count)
        {
            yield return Warning(
                "patch",
                $"the pod needs {Format(needed)} CPUs, and does not fit on its node",
                $"fewer than {cpus.Workload.Count} CPUs",
                "raise cpus.forOtherPods in the node's profile, which takes the sidecars' CPUs from the validator"
            );
        }

        if (!cpus.WholeCores)
        {
            yield break;
        }

        foreach (var (path, container) in ListContainers(pod.Content))
        {
            // When the kubelet admits the validator's container, it still counts an init container's exclusive CPUs as allocated.
            var count = Parse(ExclusiveCpus.FindLimit(container, Cpu));
            var crowdsOut =
                pod.Content.FieldItems("initContainers").Contains(container) && count % 1 == 0 && count + pod.OwnCpus > cpus.Workload.Count;
            if (count % 2 == 1 || crowdsOut)
            {
                yield return Warning(
                    $"{path}.resources",
                    $"kubelet gives out whole cores only, and may refuse the pod for cpu: {Format(count)} (SMTAlignmentError)",
                    container == pod.Container ? "an even number" : "a fraction, such as 1900m"
                );
            }
        }
    }
}
