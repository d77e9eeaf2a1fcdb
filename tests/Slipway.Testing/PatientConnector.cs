using Slipway.Kubernetes;

namespace Slipway.Testing;

/// <summary>For tests that are not about time limits: a busy machine can miss the 5 seconds that Slipway has to reach Kubernetes.</summary>
internal static class PatientConnector
{
    public static KubernetesConnector Create() => new(TimeProvider.System) { RequestTimeout = TimeSpan.FromMinutes(1) };
}
