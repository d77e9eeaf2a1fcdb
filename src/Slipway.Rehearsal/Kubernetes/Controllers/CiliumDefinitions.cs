using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// The CRDs that the Cilium operator registers, with schemas built from <see cref="CiliumFields"/>: field names and types, enough to refuse
/// a typo.
/// </summary>
internal static partial class CiliumDefinitions
{
    private static readonly Dictionary<string, string> s_types = CiliumFields
        .Text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .ToDictionary(parts => parts[0], parts => parts[1]);

    public static IEnumerable<JsonObject> All() =>
        [
            Definition("CiliumNetworkPolicy", "ciliumnetworkpolicies", "Namespaced", Named("Policy"), ["cnp", "ciliumnp"], Valid),
            Definition("CiliumClusterwideNetworkPolicy", "ciliumclusterwidenetworkpolicies", "Cluster", Named("Policy"), ["ccnp"], Valid),
            Definition("CiliumNode", "ciliumnodes", "Cluster", Open(), ["cn", "ciliumn"]),
            Definition("CiliumEndpoint", "ciliumendpoints", "Namespaced", Open(), ["cep", "ciliumep"]),
            Definition("CiliumIdentity", "ciliumidentities", "Cluster", Open(), ["ciliumid"]),
        ];

    private static JsonObject Valid =>
        new()
        {
            ["name"] = "Valid",
            ["type"] = "string",
            ["jsonPath"] = ".status.conditions[?(@.type=='Valid')].status",
        };

    private static JsonObject Definition(
        string kind,
        string plural,
        string scope,
        JsonObject schema,
        JsonNode[] shortNames,
        params JsonObject[] columns
    )
    {
        JsonNode age = new JsonObject
        {
            ["name"] = "Age",
            ["type"] = "date",
            ["jsonPath"] = ".metadata.creationTimestamp",
        };
        return new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = $"{plural}.cilium.io" },
            ["spec"] = new JsonObject
            {
                ["group"] = "cilium.io",
                ["scope"] = scope,
                ["names"] = new JsonObject
                {
                    ["kind"] = kind,
                    ["plural"] = plural,
                    ["shortNames"] = new JsonArray([.. shortNames]),
                    ["categories"] = new JsonArray("cilium"),
                },
                ["versions"] = new JsonArray(
                    new JsonObject
                    {
                        ["name"] = "v2",
                        ["served"] = true,
                        ["storage"] = true,
                        ["schema"] = new JsonObject { ["openAPIV3Schema"] = schema },
                        ["subresources"] = new JsonObject { ["status"] = new JsonObject() },
                        ["additionalPrinterColumns"] = new JsonArray([age, .. columns]),
                    }
                ),
            },
        };
    }

    private static JsonObject Open() => new() { ["type"] = "object", ["x-kubernetes-preserve-unknown-fields"] = true };

    private static JsonObject Named(string name)
    {
        var properties = new JsonObject();
        foreach (var word in s_types[name].Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = word.Split(':', 2);
            properties[parts[0]] = TypeOf(parts[1]);
        }

        return new JsonObject { ["type"] = "object", ["properties"] = properties };
    }

    private static JsonObject TypeOf(string text)
    {
        if (Listed().Match(text) is { Success: true } list)
        {
            var array = new JsonObject { ["type"] = "array", ["items"] = TypeOf(list.Groups[1].Value) };
            if (list.Groups[3].Success)
            {
                array["maxItems"] = int.Parse(list.Groups[3].Value, CultureInfo.InvariantCulture);
            }

            if (list.Groups[2].Success)
            {
                array["x-kubernetes-list-type"] = "map";
                array["x-kubernetes-list-map-keys"] = new JsonArray(list.Groups[2].Value);
                array["items"]!["required"] = new JsonArray(list.Groups[2].Value);
            }

            return array;
        }

        if (ParenthesizedPattern().Match(text) is { Success: true } words)
        {
            return new JsonObject
            {
                ["type"] = "string",
                ["enum"] = new JsonArray([.. words.Groups[1].Value.Split('|').Select(word => (JsonNode)word)]),
            };
        }

        return text switch
        {
            "*" => Open(),
            "s" => new JsonObject { ["type"] = "string" },
            "i" => new JsonObject { ["type"] = "integer" },
            "b" => new JsonObject { ["type"] = "boolean" },
            "q" => new JsonObject { ["x-kubernetes-int-or-string"] = true },
            "port" => new JsonObject
            {
                ["type"] = "integer",
                ["minimum"] = 0,
                ["maximum"] = 65535,
            },
            "m" => new JsonObject
            {
                ["type"] = "object",
                ["additionalProperties"] = new JsonObject { ["type"] = "string" },
            },
            _ => Named(text),
        };
    }

    [GeneratedRegex(@"^\[(.+?)(?:~(\w+))?\](\d+)?$", RegexOptions.CultureInvariant)]
    private static partial Regex Listed();

    [GeneratedRegex(@"^\(([^)]+)\)$", RegexOptions.CultureInvariant)]
    private static partial Regex ParenthesizedPattern();
}

/// <summary>
/// Field names of Cilium's policies (API reference of 1.16), one type a line: <c>s</c> string, <c>i</c> integer, <c>b</c> boolean, <c>q</c>
/// integer or string, <c>m</c> map of strings, <c>*</c> anything, <c>(a|b)</c> one of, <c>[T]</c> list, <c>[T]40</c> list of at most 40,
/// <c>[T~k]</c> list keyed by k. An indented line continues the one above.
/// </summary>
internal static class CiliumFields
{
    public static string Text { get; } =
        """
            Policy = spec:Rule specs:[Rule] status:Status
            Status = conditions:[Condition~type] derivativePolicies:*
            Condition = type:s status:s reason:s message:s lastTransitionTime:s
            Rule = endpointSelector:Selector nodeSelector:Selector ingress:[Ingress] ingressDeny:[IngressDeny] egress:[Egress]
                egressDeny:[EgressDeny] labels:[Label] description:s enableDefaultDeny:DefaultDeny
            DefaultDeny = ingress:b egress:b
            Label = key:s value:s source:s
            Selector = matchLabels:m matchExpressions:[Requirement]
            Requirement = key:s operator:(In|NotIn|Exists|DoesNotExist) values:[s]
            Ingress = fromEndpoints:[Selector] fromRequires:[Selector] fromCIDR:[s] fromCIDRSet:[Cidr]
                fromEntities:[(all|world|cluster|host|init|ingress|unmanaged|remote-node|health|none|kube-apiserver|world-ipv4|world-ipv6)]
                fromGroups:[Group] fromNodes:[Selector] toPorts:[PortRule] icmps:[Icmp] authentication:Authentication
            IngressDeny = fromEndpoints:[Selector] fromRequires:[Selector] fromCIDR:[s] fromCIDRSet:[Cidr]
                fromEntities:[(all|world|cluster|host|init|ingress|unmanaged|remote-node|health|none|kube-apiserver|world-ipv4|world-ipv6)]
                fromGroups:[Group] fromNodes:[Selector] toPorts:[PortDeny] icmps:[Icmp]
            Egress = toEndpoints:[Selector] toRequires:[Selector] toCIDR:[s] toCIDRSet:[Cidr]
                toEntities:[(all|world|cluster|host|init|ingress|unmanaged|remote-node|health|none|kube-apiserver|world-ipv4|world-ipv6)]
                toServices:[Service] toGroups:[Group] toNodes:[Selector] toFQDNs:[Fqdn] toPorts:[PortRule] icmps:[Icmp]
                authentication:Authentication
            EgressDeny = toEndpoints:[Selector] toRequires:[Selector] toCIDR:[s] toCIDRSet:[Cidr]
                toEntities:[(all|world|cluster|host|init|ingress|unmanaged|remote-node|health|none|kube-apiserver|world-ipv4|world-ipv6)]
                toServices:[Service] toGroups:[Group] toNodes:[Selector] toPorts:[PortDeny] icmps:[Icmp]
            Cidr = cidr:s cidrGroupRef:s except:[s]
            Group = aws:*
            Service = k8sService:ServiceName k8sServiceSelector:ServiceSelector
            ServiceName = serviceName:s namespace:s
            ServiceSelector = selector:Selector namespace:s
            Fqdn = matchName:s matchPattern:s
            PortRule = ports:[Port]40 terminatingTLS:* originatingTLS:* serverNames:[s] listener:* rules:L7
            PortDeny = ports:[Port]40
            Port = port:s endPort:port protocol:(TCP|UDP|SCTP|ICMP|ICMPv6|ANY)
            L7 = http:[Http] kafka:[*] dns:[Fqdn] l7proto:s l7:[*]
            Http = path:s method:s host:s headers:[s] headerMatches:[*]
            Icmp = fields:[IcmpField]40
            IcmpField = family:(IPv4|IPv6) type:q
            Authentication = mode:(disabled|required|test-always-fail)
            """.Replace("\n    ", " ", StringComparison.Ordinal);
}
