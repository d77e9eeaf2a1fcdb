using System.Text.Json;

namespace Slipway.Core.Doctor.Checks.Kubernetes;

/// <summary>kubelet divides CPUs as it was told to.</summary>
internal sealed class CpuManagerCheck : NodeCheck
{
    /// <summary>
    /// kubelet's own record (Kubernetes: pkg/kubelet/cm/cpumanager/state), which it refuses to start on when its policy differs.
    /// </summary>
    private const string State = "/var/lib/kubelet/cpu_manager_state";

    public override string Id => "kubelet.cpumanager";

    public override string Why =>
        "only the static policy gives a validator's pod exclusive CPUs; otherwise it shares them with all other pods";

    public override IEnumerable<string> Files(NodeSubject subject) => subject.Intent.CpuManagerPolicy is null ? [] : [State];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Intent.CpuManagerPolicy is not { } wanted)
        {
            yield return NotApplicable("the machine config uses kubelet's default");
            yield break;
        }

        var content = subject.File(State);
        yield return content.Text is { } text
            ? Result(
                Policy(text) == wanted,
                wanted,
                Policy(text) ?? "no policy: the file is damaged",
                $"run 'slipway service {subject.Node.Name} --restart kubelet'; if that does not help, "
                    + $"'slipway reboot {subject.Node.Name}'"
            )
            : Unread(State, content, () => Fail(wanted, "no state file from kubelet", "check 'talosctl logs kubelet'"));
    }

    private static string? Policy(string text)
    {
        try
        {
            using var state = JsonDocument.Parse(text);
            return
                state.RootElement.ValueKind == JsonValueKind.Object
                && state.RootElement.TryGetProperty("policyName", out var policy)
                && policy.ValueKind == JsonValueKind.String
                ? policy.GetString()
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
