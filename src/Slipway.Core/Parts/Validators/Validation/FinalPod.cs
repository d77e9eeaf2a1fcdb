using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>This is the pod that a node will run, with its patch and variables. Every check of a validator's settings reads it.</summary>
/// <param name="Content">The spec of the pod.</param>
internal sealed record FinalPod(ClusterSpec Spec, NodeSpec Node, ValidatorRequest Request, JsonNode Content)
{
    /// <summary>Null for a pod of 'validator manifest'.</summary>
    public ValidatorSpec? Validator { get; private init; }

    /// <summary>These say where the spec has each argument of the request.</summary>
    public IReadOnlyList<NodeCommandLine.Argument> Origins { get; private init; } = [];

    public AgaveArguments Arguments { get; } = new(Spec, Node, Request);

    /// <summary>This is the public cluster that the spec or an argument names; null for any other.</summary>
    public PublicCluster? Cluster =>
        Validator?.Cluster
        ?? PublicCluster.All.FirstOrDefault(known => Arguments.Given.Any(option => AgaveVersions.Names(option, known.Name)));

    public JsonNode? Container => PodJson.FindContainer(Content);

    /// <summary>These are all arguments of the client, with the placeholders that are filled in when it starts.</summary>
    public IReadOnlyList<string> CommandLine => [.. Container.FieldItems("args").Select(argument => PodVariables.Unescape($"{argument}"))];

    /// <summary>The client has so many CPUs for itself; 0 when it shares all.</summary>
    public int OwnCpus =>
        Node.Layout?.Cpus is null ? 0 : int.CreateSaturating(PodResources.Parse(ExclusiveCpus.FindLimit(Container, PodResources.Cpu)));

    public string Secret => FindVolume(AgaveArguments.KeysFolder).FieldText("secret", "secretName");

    public static FinalPod Build(ClusterSpec spec, NodeSpec node, ValidatorRequest request) =>
        new(spec, node, request, ValidatorPod.Spec(spec, node, request));

    /// <summary>Builds the pod as a plan does, except that the machine's memory is not known.</summary>
    public static FinalPod Build(ClusterSpec spec, NodeSpec node, ValidatorSpec validator)
    {
        var line = new NodeCommandLine(spec, validator, node.Name);
        var set = ValidatorObjects.StatefulSet(spec, validator, node, validator.Memory ?? ValidatorMemory.Default);
        return new(spec, node, line.Request, set.Content.Field("spec", "template", "spec")!)
        {
            Validator = validator,
            Origins = line.Arguments,
        };
    }

    public bool Has(string option) => Arguments.Find(option) is not null;

    /// <summary>A late value has a variable that kubelet fills in, so no check can read it.</summary>
    public bool IsLate(string value) =>
        Request.LateVariables.Any(name => value.Contains(PodVariables.Refer(name), StringComparison.Ordinal));

    /// <summary>Finds the mount that holds a path of the client's container.</summary>
    public JsonNode? FindMount(string path) => PodJson.FindMount(Content, path);

    public bool IsOnDataDisk(string path) => PodJson.IsBelow(FindVolume(path).FieldText("hostPath", "path"), DataDiskSpec.MountPoint);

    public bool IsWritable(string path) =>
        FindVolume(path) is { } volume
        && FindMount(path).FieldText("readOnly") != "true"
        && !volume.FieldKeys().Any(kind => kind is "secret" or "configMap" or "projected" or "downwardAPI" or "image");

    private JsonNode? FindVolume(string path) => PodJson.FindVolume(Content, path);
}
