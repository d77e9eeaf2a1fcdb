using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Slipway.Rehearsal;
using Slipway.Testing.Docs;
using static Slipway.Testing.Docs.Page;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates tests/faults.md from the forms that 'rehearse --fault' accepts, and from the comments of their values.</summary>
internal static class FaultReference
{
    private static readonly Dictionary<string, string> s_effects = new(StringComparer.Ordinal)
    {
        ["cut-before"] = "The connection drops before the node executes a Talos API call.",
        ["cut-after"] = "The node executes a Talos API call, but the connection drops before the response is sent.",
        ["never-back"] = "The machine does not come back from its next reboot.",
        ["slow"] = "The machine's operations, such as installing and booting, take `FACTOR` times as long. The maximum factor is 1000.",
        ["wrong-cert"] = "After it leaves maintenance mode, the node presents a certificate from a different CA.",
        ["disk-full"] = "Installations, upgrades and machine config changes fail because the disk is full.",
        ["wrong-uuid"] = "The machine reports a different UUID than the one in the spec, as if it had been swapped.",
        ["api-away"] =
            "The Kubernetes API becomes unreachable. For example, `api-away:5m@30s` starts a 5-minute outage 30 seconds after the API "
            + "comes up. The default delay is 20 seconds.",
        ["install-fails"] = "The first `TIMES` attempts to install Talos fail, and the next attempt succeeds.",
        ["new-key"] = "The machine generates a new key in maintenance mode, so its fingerprint no longer matches the spec.",
        ["network-cuts-off"] = "Any change to the node's network configuration makes the node unreachable until the change is reverted.",
        ["policies-cut-off"] = "The node's Talos API is unreachable while network policies are enforced.",
        ["file"] = "The node's file at the absolute path `PATH` contains `TEXT`. Without `=TEXT`, the file is missing.",
        ["misconfig"] = "The machine has one of the [misconfigurations and failures](#values-for-misconfig) below.",
        ["lie"] = "The node behaves as if it were compromised, and sends [malicious responses](#values-for-lie).",
    };

    public static string Generate()
    {
        var forms = FaultText.Forms.Split(';')[0].Split(", ");
        return new Page("Injected faults")
            .Add("These are the values of `slipway rehearse --fault`. [Rehearsals](../docs/reference/rehearsal.md) shows how to use them.")
            .AddTable(["Fault", "Effect"], forms.Select(form => new[] { Code(form), s_effects[form.Split(':')[0]] }))
            .Add(
                """
                `NODE` is a machine's name, and `METHOD` is the name of a Talos API method. Both may be `*`. In `cut-before` and
                `cut-after`, the first `K` calls succeed (default 0), and the next `N` calls lose their connection (default 1).
                """
            )
            .Add("## Values for misconfig")
            .AddTable(["Name", "Effect"], Describe<Misconfiguration>())
            .Add("## Values for lie")
            .AddTable(["Name", "Effect"], Describe<Lie>())
            .ToString();
    }

    private static IEnumerable<string[]> Describe<T>()
        where T : struct, Enum
    {
        var comments = XDocument.Load(Path.ChangeExtension(typeof(T).Assembly.Location, ".xml")).Descendants("member").ToList();
        foreach (var name in Enum.GetNames<T>().Order(StringComparer.Ordinal))
        {
            var summary = comments
                .Single(member => (string?)member.Attribute("name") == $"F:{typeof(T).FullName}.{name}")
                .Element("summary")!;
            var text = string.Concat(summary.Nodes().Select(ToMarkdown));
            yield return [FormatName(name), Regex.Replace(text, @"\s+", " ").Trim()];
        }
    }

    private static string ToMarkdown(XNode node) =>
        node switch
        {
            XElement element when element.Attribute("cref") is { } target => FormatName(target.Value.Split('.')[^1]),
            XElement element => Code(element.Value),
            _ => Escape(((XText)node).Value),
        };

    private static string FormatName(string name) => Code(JsonNamingPolicy.KebabCaseLower.ConvertName(name));
}
