using System.Text;
using Slipway.Core.Secrets;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Talos.Talosconfig;

/// <summary>
/// Replaces client certificates in a talosconfig. All other text, including comments, order and unknown keys, stays unchanged.
/// </summary>
public static class TalosconfigRenewal
{
    /// <param name="file">File name for findings.</param>
    /// <param name="clients">New certificate and key by context name.</param>
    /// <returns>The new text, including private keys.</returns>
    /// <exception cref="BadInputException">
    /// The text is not a talosconfig, or the certificates cannot be replaced without other changes.
    /// </exception>
    public static Sensitive Replace(string file, string text, IReadOnlyDictionary<string, PemPair> clients)
    {
        text = text.TrimStart('\uFEFF');
        var before = TalosconfigText.Parse(file, text);
        var root = (YamlMappingNode)YamlText.Load(file, text, [])[0];
        var edits = new SortedDictionary<long, (long End, string Value)>();
        foreach (var (name, client) in clients)
        {
            var context = (YamlMappingNode)((YamlMappingNode)root["contexts"])[new YamlScalarNode(name)];
            Edit(context, "crt", client.Certificate);
            Edit(context, "key", client.Key!.Reveal());
        }

        var renewed = new StringBuilder(text);
        foreach (var (start, (end, value)) in edits.Reverse())
        {
            // A block scalar includes its last line break, which must be kept.
            var tail = text[(int)end - 1] == '\n' ? "\n" : "";
            renewed.Remove((int)start, (int)(end - start)).Insert((int)start, value + tail);
        }

        ThrowUnlessValid(file, before, clients, renewed.ToString());
        return new Sensitive(renewed.ToString());

        void Edit(YamlMappingNode context, string key, string pem)
        {
            var node = context[new YamlScalarNode(key)];
            edits[node.Start.Index] = (node.End.Index, Convert.ToBase64String(Encoding.UTF8.GetBytes(pem)));
        }
    }

    /// <summary>Parses the new text to verify it: with YAML aliases a change could affect other contexts.</summary>
    private static void ThrowUnlessValid(
        string file,
        TalosClientConfig before,
        IReadOnlyDictionary<string, PemPair> clients,
        string renewed
    )
    {
        var after = TalosconfigText.Parse(file, renewed);
        if (!HasOnlyNewClients(before, after, clients))
        {
            throw new BadInputException([
                Diagnostic.ForFile(
                    file,
                    "the certificates cannot be replaced without changing other settings",
                    "contexts without shared values (YAML aliases)",
                    "write a new talosconfig and merge it with 'talosctl config merge'"
                ),
            ]);
        }
    }

    private static bool HasOnlyNewClients(TalosClientConfig before, TalosClientConfig after, IReadOnlyDictionary<string, PemPair> clients)
    {
        if (after.Context != before.Context || after.Contexts.Count != before.Contexts.Count)
        {
            return false;
        }

        foreach (var (index, (name, previous)) in before.Contexts.Index())
        {
            var (currentName, current) = after.Contexts[index];

            // A context that is not renewed keeps its client.
            var expectedClient = clients.TryGetValue(name, out var newClient) ? newClient : previous.Client;
            if (currentName != name || current.Ca != previous.Ca || current.Client != expectedClient)
            {
                return false;
            }
        }

        return true;
    }
}
