namespace Slipway.Core.Spec;

/// <summary>The namespace and label by which network policies and drains identify the pods from 'slipway serve manifest'.</summary>
internal static class DaemonPods
{
    public const string Namespace = "slipway-system";

    public static KeyValuePair<string, string> Label { get; } = new("app.kubernetes.io/name", "slipway");
}
