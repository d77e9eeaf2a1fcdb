using System.Text.Json.Nodes;
using Google.Protobuf;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>
/// Decodes Kubernetes protobuf as helm and typed Go clients send it: the bytes <c>k8s\0</c>, then a runtime.Unknown {1 typeMeta {1
/// apiVersion, 2 kind}, 2 raw} with the object in raw. Supports the kinds that helm stores (Secret, ConfigMap, Namespace), DeleteOptions,
/// Eviction and the reviews. Field numbers come from the generated.proto files in k8s.io/api and k8s.io/apimachinery.
/// </summary>
internal static class ProtobufBody
{
    public const string ContentType = "application/vnd.kubernetes.protobuf";

    private static readonly Dictionary<int, Field> s_typeMeta = new() { [1] = Text("apiVersion"), [2] = Text("kind") };

    private static readonly Dictionary<int, Field> s_owner = new()
    {
        [1] = Text("kind"),
        [3] = Text("name"),
        [4] = Text("uid"),
        [5] = Text("apiVersion"),
        [6] = Flag("controller"),
        [7] = Flag("blockOwnerDeletion"),
    };

    // Timestamps, generation and managed fields are skipped, because the server sets them.
    private static readonly Dictionary<int, Field> s_metadata = new()
    {
        [1] = Text("name"),
        [2] = Text("generateName"),
        [3] = Text("namespace"),
        [5] = Text("uid"),
        [6] = Text("resourceVersion"),
        [11] = Map("labels", value => value.ToStringUtf8()),
        [12] = Map("annotations", value => value.ToStringUtf8()),
        [13] = Repeated("ownerReferences", input => ReadInto([], input.ReadBytes(), s_owner)),
        [14] = Repeated("finalizers", input => input.ReadString()),
    };

    private static readonly Dictionary<int, Field> s_deleteOptions = new()
    {
        [1] = (json, input) => json["gracePeriodSeconds"] = input.ReadInt64(),
        [2] = Message("preconditions", new() { [1] = Text("uid"), [2] = Text("resourceVersion") }),
        [3] = Flag("orphanDependents"),
        [4] = Text("propagationPolicy"),
        [5] = Repeated("dryRun", input => input.ReadString()),
    };

    private static readonly Dictionary<int, Field> s_secret = new()
    {
        [1] = Message("metadata", s_metadata),
        [2] = Map("data", value => value.ToBase64()),
        [3] = Text("type"),
        [4] = Map("stringData", value => value.ToStringUtf8()),
        [5] = Flag("immutable"),
    };

    private static readonly Dictionary<int, Field> s_configMap = new()
    {
        [1] = Message("metadata", s_metadata),
        [2] = Map("data", value => value.ToStringUtf8()),
        [3] = Map("binaryData", value => value.ToBase64()),
        [4] = Flag("immutable"),
    };

    // A Namespace's spec and status are skipped, because the server sets them.
    private static readonly Dictionary<int, Field> s_namespace = new() { [1] = Message("metadata", s_metadata) };

    private static readonly Dictionary<int, Field> s_eviction = new()
    {
        [1] = Message("metadata", s_metadata),
        [2] = Message("deleteOptions", s_deleteOptions),
    };

    /// <summary>Reads the value of one field into the object.</summary>
    private delegate void Field(JsonObject json, CodedInputStream input);

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    /// <exception cref="ApiException">415 for an unsupported kind, or 400 for a malformed message.</exception>
    public static JsonObject Read(byte[] body)
    {
        if (!body.AsSpan().StartsWith(Magic))
        {
            throw ApiException.BadRequest("the body does not begin with the magic bytes of Kubernetes protobuf");
        }

        try
        {
            var raw = ByteString.Empty;
            var envelope = new Dictionary<int, Field>
            {
                [1] = (json, input) => ReadInto(json, input.ReadBytes(), s_typeMeta),
                [2] = (_, input) => raw = input.ReadBytes(),
            };
            var typed = ReadInto([], ByteString.CopyFrom(body.AsSpan(Magic.Length)), envelope);
            return Content(typed, raw);
        }
        catch (InvalidProtocolBufferException error)
        {
            throw ApiException.BadRequest($"the body is not valid Kubernetes protobuf: {error.Message}");
        }
    }

    private static JsonObject Content(JsonObject json, ByteString raw) =>
        json["kind"]?.GetValue<string>() switch
        {
            "Secret" => ReadInto(json, raw, s_secret),
            "ConfigMap" => ReadInto(json, raw, s_configMap),
            "Namespace" => ReadInto(json, raw, s_namespace),
            "DeleteOptions" => ReadInto(json, raw, s_deleteOptions),
            "Eviction" => ReadInto(json, raw, s_eviction),
            // The request's content does not matter: everything is allowed.
            "SelfSubjectReview" or "SelfSubjectAccessReview" or "SelfSubjectRulesReview" or "SubjectAccessReview" => json,
            var kind => throw new ApiException(415, "UnsupportedMediaType", $"a {kind} is read as JSON only here, not as {ContentType}"),
        };

    private static JsonObject ReadInto(JsonObject json, ByteString message, Dictionary<int, Field> fields)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            if (fields.TryGetValue(WireFormat.GetTagFieldNumber(tag), out var read))
            {
                read(json, input);
            }
            else
            {
                input.SkipLastField();
            }
        }

        return json;
    }

    // Reads a string field but skips an empty value, because Go's protobuf encoding includes empty strings and the JSON form omits them.
    private static Field Text(string name) =>
        (json, input) =>
        {
            if (input.ReadString() is { Length: > 0 } text)
            {
                json[name] = text;
            }
        };

    private static Field Flag(string name) => (json, input) => json[name] = input.ReadBool();

    private static Field Message(string name, Dictionary<int, Field> fields) =>
        (json, input) => json[name] = ReadInto([], input.ReadBytes(), fields);

    private static Field Repeated(string name, Func<CodedInputStream, JsonNode> read) =>
        (json, input) => (json[name] ??= new JsonArray()).AsArray().Add(read(input));

    private static Field Map(string name, Func<ByteString, string> read) =>
        (json, input) =>
        {
            var key = "";
            var value = ByteString.Empty;
            var fields = new Dictionary<int, Field>
            {
                [1] = (_, entry) => key = entry.ReadString(),
                [2] = (_, entry) => value = entry.ReadBytes(),
            };
            ReadInto(json, input.ReadBytes(), fields);
            (json[name] ??= new JsonObject())[key] = read(value);
        };
}
