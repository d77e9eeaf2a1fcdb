using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Http;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Security;

namespace Slipway.Rehearsal.Kubernetes.Writing;

/// <summary>
/// Applies kind-specific defaults and validation. Covers only what clients and controllers use; a real API server fills in more.
/// </summary>
internal sealed class ObjectAdmission(TimeProvider time, ServiceAddresses addresses, PodSecurity security)
{
    /// <param name="live">Null on create.</param>
    public void Admit(ResourceType type, JsonObject? live, JsonObject body, WriteOptions options)
    {
        if (Names.LongLabel(body.At("metadata", "labels")) is { } tooLong)
        {
            throw Invalid(type, body, "metadata.labels", tooLong);
        }

        switch (type.Kind)
        {
            case "Namespace" when type.Group.Length == 0:
                Namespace(type, body);
                break;
            case "Secret":
                Secret(body);
                break;
            case "Service" when type.Group.Length == 0:
                Service(live, body);
                break;
            case "Pod":
                Pod(body.Ensure("spec"));
                if (
                    live is null
                    && body.Text("metadata", "name") is { } name
                    && security.Refusal(body.Text("metadata", "namespace") ?? "", name, body["spec"]) is { } refusal
                )
                {
                    throw new ApiException(403, "Forbidden", refusal) { Type = type, Name = name };
                }

                Default(body.Ensure("status"), "phase", "Pending");
                break;
            case "Deployment":
                Deployment(type, live, body);
                break;
            case "DaemonSet":
                Workload(type, live, body);
                RollingUpdate(body.Ensure("spec").Ensure("updateStrategy"), "1", "0");
                break;
            case "ReplicaSet" or "StatefulSet":
                Workload(type, live, body);
                Default(body.Ensure("spec"), "replicas", 1);
                break;
            case "Job":
                Job(body);
                break;
            case "CustomResourceDefinition":
                DefinitionAdmission.Admit(type, body, time.GetUtcNow());
                break;
            default:
                break;
        }

        WarnOfPods(type, body, options);
    }

    private void WarnOfPods(ResourceType type, JsonObject body, WriteOptions options)
    {
        var template = type.Kind switch
        {
            _ when options.Subresource.Length > 0 => null,
            "Pod" => body,
            "CronJob" => body.At("spec", "jobTemplate", "spec", "template"),
            _ when type.Group is "apps" or "batch" => body.At("spec", "template"),
            _ => null,
        };
        if (template.At("spec") is { } spec && security.Warning(body.Text("metadata", "namespace") ?? "", spec) is { } warning)
        {
            options.Warn(warning);
        }
    }

    private static void Namespace(ResourceType type, JsonObject body)
    {
        if (PodSecurity.InvalidLabels(body).ToList() is { Count: > 0 } labels)
        {
            throw ApiException.Invalid(
                type,
                body.Text("metadata", "name") ?? "",
                [
                    .. labels.Select(label => new StatusCause(
                        "FieldValueInvalid",
                        $"Invalid value: \"{label.Value}\": must be one of privileged, baseline, restricted",
                        $"metadata.labels[{label.Label}]"
                    )),
                ]
            );
        }

        body.Ensure("metadata").Ensure("labels")["kubernetes.io/metadata.name"] = body.Text("metadata", "name");
        var spec = body.Ensure("spec");
        spec["finalizers"] ??= new JsonArray("kubernetes");
        Default(body.Ensure("status"), "phase", "Active");
    }

    private static void Secret(JsonObject body)
    {
        Default(body, "type", "Opaque");
        if (body["stringData"] is JsonObject plain)
        {
            foreach (var (name, value) in plain)
            {
                body.Ensure("data")[name] = Convert.ToBase64String(Encoding.UTF8.GetBytes(value.Text() ?? ""));
            }

            body.Remove("stringData");
        }
    }

    private void Service(JsonObject? live, JsonObject body)
    {
        var spec = body.Ensure("spec");
        Default(spec, "type", "ClusterIP");
        Default(spec, "sessionAffinity", "None");
        Default(spec, "internalTrafficPolicy", "Cluster");
        foreach (var port in spec.Items("ports"))
        {
            Default(port, "protocol", "TCP");
            port["targetPort"] ??= port["port"]?.DeepClone();
            if (spec.Text("type") == "NodePort")
            {
                var previous = live.Items("spec", "ports").FirstOrDefault(other => other.Text("name") == port.Text("name"));
                port["nodePort"] ??= previous.Number("nodePort") ?? addresses.FindFreeNodePort(body);
            }
        }

        body.Ensure("status").Ensure("loadBalancer");
        if (spec.Text("type") == "ExternalName")
        {
            return;
        }

        spec["ipFamilies"] ??= new JsonArray("IPv4");
        spec["ipFamilyPolicy"] ??= "SingleStack";
        var address = spec.Text("clusterIP") is { Length: > 0 } given ? given : live.Text("spec", "clusterIP") ?? addresses.Next();
        spec["clusterIP"] = address;
        spec["clusterIPs"] = new JsonArray(address);
    }

    private static void Deployment(ResourceType type, JsonObject? live, JsonObject body)
    {
        Workload(type, live, body);
        var spec = body.Ensure("spec");
        Default(spec, "replicas", 1);
        Default(spec, "revisionHistoryLimit", 10);
        Default(spec, "progressDeadlineSeconds", 600);
        RollingUpdate(spec.Ensure("strategy"), "25%", "25%");
    }

    private static void Workload(ResourceType type, JsonObject? live, JsonObject body)
    {
        var spec = body.Ensure("spec");
        if (live?["spec"]?["selector"] is { } selector && !JsonNode.DeepEquals(selector, spec["selector"]))
        {
            throw Invalid(type, body, "spec.selector", $"Invalid value: {spec["selector"]?.ToJsonString()}: field is immutable");
        }

        if (!spec["template"].HasLabels(spec.At("selector", "matchLabels")))
        {
            var labels = spec.At("template", "metadata", "labels")?.ToJsonString() ?? "null";
            throw Invalid(
                type,
                body,
                "spec.template.metadata.labels",
                $"Invalid value: {labels}: `selector` does not match template `labels`"
            );
        }

        Pod(spec.Ensure("template").Ensure("spec"));
    }

    private static void RollingUpdate(JsonObject strategy, string maxUnavailable, string maxSurge)
    {
        Default(strategy, "type", "RollingUpdate");
        if (strategy.Text("type") == "RollingUpdate")
        {
            var rolling = strategy.Ensure("rollingUpdate");
            rolling["maxUnavailable"] ??= int.TryParse(maxUnavailable, out var unavailable) ? unavailable : maxUnavailable;
            rolling["maxSurge"] ??= int.TryParse(maxSurge, out var surge) ? surge : maxSurge;
        }
    }

    private static void Job(JsonObject body)
    {
        var spec = body.Ensure("spec");
        Default(spec, "parallelism", 1);
        Default(spec, "completions", 1);
        Default(spec, "backoffLimit", 6);
        var uid = body.Text("metadata", "uid");
        spec["selector"] ??= new JsonObject { ["matchLabels"] = new JsonObject { ["batch.kubernetes.io/controller-uid"] = uid } };
        var labels = spec.Ensure("template").Ensure("metadata").Ensure("labels");
        labels["batch.kubernetes.io/controller-uid"] ??= uid;
        labels["batch.kubernetes.io/job-name"] ??= body.Text("metadata", "name");
        labels["job-name"] ??= body.Text("metadata", "name");
        Pod(spec.Ensure("template").Ensure("spec"));
    }

    private static void Pod(JsonObject spec)
    {
        Default(spec, "restartPolicy", "Always");
        Default(spec, "dnsPolicy", "ClusterFirst");
        Default(spec, "schedulerName", "default-scheduler");
        Default(spec, "terminationGracePeriodSeconds", 30);
        foreach (var port in spec.Items("containers").SelectMany(container => container.Items("ports")))
        {
            Default(port, "protocol", "TCP");
        }
    }

    private static void Default(JsonObject target, string name, JsonNode value) => target[name] ??= value;

    private static ApiException Invalid(ResourceType type, JsonObject body, string field, string message) =>
        ApiException.Invalid(type, body.Text("metadata", "name") ?? "", [new("FieldValueInvalid", message, field)]);
}

/// <summary>
/// Allocates cluster IPs from the IPv4 service CIDR. The first hundred are reserved for fixed addresses: .1 for <c>kubernetes</c> and .10
/// for DNS.
/// </summary>
internal sealed class ServiceAddresses(KubernetesStore store, IPNetwork network)
{
    private uint _next = 100;

    public string Next()
    {
        var taken = store.List(BuiltInResources.Services).Items.Select(item => item.Json.Text("spec", "clusterIP")).ToHashSet();
        string address;
        do
        {
            address = At(++_next);
        } while (taken.Contains(address));

        return address;
    }

    /// <param name="service">The Service being admitted, whose other ports are not stored yet.</param>
    public int FindFreeNodePort(JsonObject service)
    {
        var services = store.List(BuiltInResources.Services).Items.Select(item => item.Json).Append(service);
        var taken = services.SelectMany(other => other.Items("spec", "ports")).Select(port => port.Number("nodePort")).ToHashSet();
        return Enumerable.Sequence(30_000, 32_767, 1).First(port => !taken.Contains(port));
    }

    public string At(uint index) => Offset(network.BaseAddress, index).ToString();

    public static IPAddress Offset(IPAddress first, uint index)
    {
        var bytes = first.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + index);
        return new IPAddress(bytes);
    }
}
