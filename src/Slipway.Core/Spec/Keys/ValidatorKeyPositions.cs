using Slipway.Core.Spec.Reading;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Keys;

/// <summary>
/// Lists the locations in cluster.yaml of the keys of validators and their nodes, by paths such as <c>validators.main.nodes.worker1</c>.
/// </summary>
internal static class ValidatorKeyPositions
{
    public static IEnumerable<(string Path, YamlNode Node)> List(SpecValue root)
    {
        var validators = root.ItemsOf("validators");
        var used = validators.SelectMany(validator => validator.ItemsOf("nodes")).Select(node => node.Text).ToHashSet();
        var nodes = root.ItemsOf("nodes").Where(node => used.Contains(node.TextOf("name")!));
        return
        [
            .. validators.SelectMany(item => ListItem("validators", item.Node)),
            .. nodes.SelectMany(item => ListItem("nodes", item.Node)),
        ];
    }

    private static IEnumerable<(string, YamlNode)> ListItem(string list, YamlNode item) =>
        ListFrom($"{list}.{item.Text() ?? item.FindPath("name").Text()}", item, item);

    private static IEnumerable<(string, YamlNode)> ListFrom(string path, YamlNode start, YamlNode value)
    {
        var below = value switch
        {
            YamlMappingNode map => map.Children.SelectMany(entry => ListFrom($"{path}.{entry.Key.KeyText()}", entry.Key, entry.Value)),
            YamlSequenceNode list => list.Children.SelectMany(item => ListItem(path, item)),
            _ => [],
        };
        return below.Prepend((path, start));
    }
}
