using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Talos.Talosconfig;

/// <summary>Parses a talosconfig. Unknown keys are ignored.</summary>
public static class TalosconfigText
{
    /// <param name="file">File name for findings.</param>
    /// <exception cref="BadInputException">Lists all findings with their line numbers. The findings never contain private keys.</exception>
    public static TalosClientConfig Parse(string file, string text)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load(file, text, findings);
        var config = roots.Count > 0 ? new TalosconfigParser(file, findings).Config(roots[0]) : new TalosClientConfig();
        if (roots.Count > 0)
        {
            // Context names and passwords may contain any character. Report look-alike Unicode characters on those lines only if the file
            // has another problem that they might have caused.
            var freeTextLines = roots.SelectMany(FreeTextLines).ToHashSet();
            var lookAlikes = FindLookAlikes(file, text, freeTextLines, includeFreeText: findings.Count > 0);
            findings.InsertRange(0, lookAlikes);
        }

        if (findings.Any(finding => finding.Severity == Severity.Error))
        {
            throw new BadInputException(findings);
        }

        return config;
    }

    /// <summary>
    /// Reports Unicode characters that look like ASCII as errors. Unknown keys are ignored, so such a character in a key would silently
    /// drop its value.
    /// </summary>
    private static List<Diagnostic> FindLookAlikes(string file, string text, HashSet<long> freeTextLines, bool includeFreeText) =>
        TypedText
            .FindOddCharacters(file, text)
            .Where(odd => includeFreeText || !freeTextLines.Contains(odd.Line))
            .Select(odd => odd with { Severity = Severity.Error })
            .ToList();

    private static IEnumerable<long> FreeTextLines(YamlNode root) =>
        root
            .AllNodes.OfType<YamlMappingNode>()
            .SelectMany(map => map.Children)
            .SelectMany(pair =>
                (pair.Key.ToString(), pair.Value) switch
                {
                    ("contexts", YamlMappingNode named) => named.Children.Keys.Select(name => name.Start.Line),
                    ("context" or "cluster" or "identity" or "username" or "password", _) => [pair.Key.Start.Line],
                    _ => [],
                }
            );

    private sealed class TalosconfigParser(string file, List<Diagnostic> findings)
    {
        public TalosClientConfig Config(YamlNode root)
        {
            if (root is not YamlMappingNode mapping)
            {
                Bad(root, "", "not a mapping", "keys 'context' and 'contexts'");
                return new TalosClientConfig();
            }

            var contexts = new List<KeyValuePair<string, TalosContext>>();
            if (Child(mapping, "contexts") is { } node && !YamlText.IsEmpty(node))
            {
                if (node is YamlMappingNode named)
                {
                    contexts.AddRange(
                        named.Children.Select(pair =>
                            KeyValuePair.Create((pair.Key as YamlScalarNode)?.Value ?? "", Context(pair.Key, pair.Value))
                        )
                    );
                }
                else
                {
                    Bad(node, "contexts", "not a mapping", "context names, each with its settings");
                }
            }

            var current = Text(mapping, "", "context");
            if (current is not null && contexts.All(pair => pair.Key != current))
            {
                Bad(
                    Child(mapping, "context")!,
                    "context",
                    $"context '{current}' does not exist",
                    $"one of {string.Join(", ", contexts.Select(pair => pair.Key))}"
                );
            }

            return new TalosClientConfig { Context = current, Contexts = contexts };
        }

        private TalosContext Context(YamlNode key, YamlNode node)
        {
            var path = $"contexts.{(key as YamlScalarNode)?.Value}";
            if (node is not YamlMappingNode mapping)
            {
                Bad(node, path, "not a mapping", "endpoints, ca, crt, key");
                return new TalosContext();
            }

            var crt = Pem(mapping, path, "crt");
            var secret = Pem(mapping, path, "key");
            if ((crt is null) != (secret is null))
            {
                Bad(mapping, path, crt is null ? "'key' without 'crt'" : "'crt' without 'key'", "both");
            }

            // Very old files have a 'target', which talosctl treats as an additional endpoint.
            var target = Text(mapping, path, "target");
            var context = new TalosContext
            {
                Endpoints = target is null ? Texts(mapping, path, "endpoints") : [.. Texts(mapping, path, "endpoints"), target],
                Nodes = Texts(mapping, path, "nodes"),
                Ca = Pem(mapping, path, "ca"),
                Client = crt is not null && secret is not null ? new PemPair(crt, new Sensitive(secret)) : null,
                Cluster = Text(mapping, path, "cluster"),
                ProxyUrl = Text(mapping, path, "proxy-url"),
            };
            return Child(mapping, "auth") is YamlMappingNode auth ? WithAuth(context, auth, $"{path}.auth") : context;
        }

        private TalosContext WithAuth(TalosContext context, YamlMappingNode auth, string path)
        {
            if (Child(auth, "siderov1") is YamlMappingNode siderov1)
            {
                context = context with { SideroIdentity = Text(siderov1, $"{path}.siderov1", "identity") };
            }

            if (Child(auth, "basic") is YamlMappingNode basic)
            {
                var user = Text(basic, $"{path}.basic", "username");
                var password = Text(basic, $"{path}.basic", "password");
                context = context with { BasicUser = user, BasicPassword = password is null ? null : new Sensitive(password) };
            }

            return context;
        }

        private string? Pem(YamlMappingNode mapping, string path, string key)
        {
            if (Text(mapping, path, key) is not { } base64)
            {
                return null;
            }

            if (Base64Text.Decode(base64) is { } pem && pem.Contains("-----BEGIN ", StringComparison.Ordinal))
            {
                return pem;
            }

            Bad(Child(mapping, key)!, $"{path}.{key}", "not base64 of PEM text", "the value written by talosctl");
            return null;
        }

        private string[] Texts(YamlMappingNode mapping, string path, string key)
        {
            if (Child(mapping, key) is not { } node || YamlText.IsEmpty(node))
            {
                return [];
            }

            if (node is YamlSequenceNode sequence && sequence.All(item => item is YamlScalarNode))
            {
                return [.. sequence.Select(item => ((YamlScalarNode)item).Value ?? "")];
            }

            Bad(node, $"{path}.{key}", "not a list of strings", "addresses");
            return [];
        }

        private string? Text(YamlMappingNode mapping, string path, string key)
        {
            switch (Child(mapping, key))
            {
                case null:
                    return null;
                case YamlScalarNode scalar:
                    return string.IsNullOrEmpty(scalar.Value) || YamlText.IsEmpty(scalar) ? null : scalar.Value;
                case var other:
                    Bad(other, path.Length > 0 ? $"{path}.{key}" : key, "not a string", "one value");
                    return null;
            }
        }

        private static YamlNode? Child(YamlMappingNode mapping, string key) =>
            mapping.Children.FirstOrDefault(pair => pair.Key is YamlScalarNode scalar && scalar.Value == key).Value;

        private void Bad(YamlNode node, string path, string message, string expected) =>
            findings.Add(Diagnostic.At(file, node, path, message, expected));
    }
}
