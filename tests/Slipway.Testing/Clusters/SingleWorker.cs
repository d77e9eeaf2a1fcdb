using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Credentials;

namespace Slipway.Testing.Clusters;

/// <summary>A cluster with one control plane and the worker w1, rendered from spec text.</summary>
internal static class SingleWorker
{
    public const string StaticInterface = "interface: {name: eth0, addresses: [10.20.0.21/24], gateway: 10.20.0.1}";

    public static string Write(string workerKeys, string clusterKeys = "", string talos = "v1.13.9") =>
        $$"""
            name: lab
            endpoint: https://10.20.0.11:6443
            talos: {version: {{talos}} }
            kubernetes: {version: v1.34.1}
            nodes:
            - {name: cp1, address: 10.20.0.11, role: controlplane, install: {serial: Scp1} }
            - {name: w1, address: 10.20.0.21, role: worker, install: {serial: Sw1}, {{workerKeys}} }
            {{clusterKeys}}
            """;

    public static DesiredState Render(string workerKeys, string clusterKeys = "", string talos = "v1.13.9")
    {
        var read = SpecReader.Read("cluster.yaml", Write(workerKeys, clusterKeys, talos));
        Assert.True(read.Spec is not null, string.Join('\n', read.Findings));
        var builder = new DesiredStateBuilder(read.Spec, new SpecFolder("cluster.yaml", "/"));
        return builder.Build(TestSecrets.Bundle, new Sensitive("none"), TestSecrets.Bundle.Kubernetes, []);
    }

    public static ObservedState WithWorker(this ObservedState observed, Func<NodeObservation, NodeObservation> change) =>
        observed with
        {
            Nodes = new Dictionary<string, NodeObservation>(observed.Nodes) { ["w1"] = change(observed.Nodes["w1"]) },
        };

    /// <summary>Lists the warnings of the plan that contain a text. Refusals are among them.</summary>
    public static List<string> FindWarnings(DesiredState desired, ObservedState observed, string text) =>
        [.. Planner.Plan(desired, observed).Warnings.Where(warning => warning.Contains(text, StringComparison.Ordinal))];
}
