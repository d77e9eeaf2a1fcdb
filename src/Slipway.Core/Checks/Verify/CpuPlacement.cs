using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Validators;

namespace Slipway.Core.Evidence;

/// <summary>The CPUs of a running validator, as reported by the kernel and by the kubelet.</summary>
/// <param name="Allowed">The CPUs that the kernel lets its process use.</param>
/// <param name="Requested">The whole CPUs that its container requests; 0 for a fraction or none.</param>
/// <param name="Exclusive">The CPUs that the kubelet reserves exclusively for the validator's container.</param>
internal sealed record CpuPlacement(CpuSet Allowed, int Requested, CpuSet Exclusive)
{
    public const string KubeletState = "/var/lib/kubelet/cpu_manager_state";

    /// <summary>
    /// A script for <c>sh -c</c> that prints the CPU list of each Agave process in the container. It uses only shell builtins.
    /// </summary>
    public const string Script = """
        for file in /proc/[0-9]*/status; do
          while read -r key value; do
            case $key in
              Name:) [ "$value" = agave-validator ] || break ;;
              Cpus_allowed_list:) echo "$value" ;;
            esac
          done 2>/dev/null <"$file"
        done
        exit 0
        """;

    /// <summary>Reads the script's output; null when it has no list of CPUs.</summary>
    public static CpuSet? ReadAllowed(string output) => CpuSet.TryParse(output.Trim().Replace('\n', ','), out var cpus) ? cpus : null;

    /// <summary>Reads the container's CPU request. Kubernetes uses the limit if there is no request.</summary>
    public static int ReadRequested(PodView pod)
    {
        var resources = PodJson.FindContainer(pod.Spec)?["resources"];
        var quantity = resources?["requests"]?["cpu"] ?? resources?["limits"]?["cpu"];
        return int.TryParse($"{quantity}", CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    /// <summary>Reads the validator's entry in <see cref="KubeletState"/>: empty when it has none, null for a damaged file.</summary>
    public static CpuSet? ReadExclusive(string state, PodView pod) =>
        LenientJson.Read(state, all =>
            CpuSet.TryParse(all["entries"][pod.Uid][ValidatorObjects.Container].Text ?? "", out var cpus) ? cpus : CpuSet.Empty
        );
}
