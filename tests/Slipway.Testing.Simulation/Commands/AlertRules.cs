using Slipway.Cli.Monitoring;
using YamlDotNet.RepresentationModel;

namespace Slipway.Testing.Simulation.Commands;

/// <summary>Reads the Prometheus rules that Slipway ships.</summary>
internal static class AlertRules
{
    public static IEnumerable<YamlNode> Read()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(MonitoringFiles.All["prometheus/rules.yaml"]));
        return ((YamlSequenceNode)yaml.Documents[0].RootNode["groups"]).SelectMany(group => (YamlSequenceNode)group["rules"]);
    }
}
