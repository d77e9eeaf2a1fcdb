using Slipway.Core.Failures;

namespace Slipway.Kubernetes.Helm;

/// <summary>Finds the helm program: first SLIPWAY_HELM, then the folder of slipway, then PATH.</summary>
public static class HelmLocator
{
    public const string Variable = "SLIPWAY_HELM";

    /// <summary>Returns the absolute path of the helm program.</summary>
    /// <exception cref="SlipwayException">helm was not found (Helm), or SLIPWAY_HELM names a missing file (BadInput).</exception>
    public static string Find() => Find(Environment.GetEnvironmentVariable, AppContext.BaseDirectory);

    internal static string Find(Func<string, string?> environment, string home) =>
        ToolLocator.Find("helm", Variable, environment, home)
        ?? throw new SlipwayException(FailureReason.Helm, "helm not found")
        {
            Expected = "helm 3.14 or later",
            Hint = $"install helm, or set {Variable} to its path",
        };
}
