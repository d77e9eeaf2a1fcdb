using Slipway.Core.Doctor;

namespace Slipway.Core.Cilium;

/// <summary>Describes the XDP program that Cilium attaches to each of its devices for acceleration.</summary>
/// <param name="Key">The spec key that enables the acceleration.</param>
/// <param name="IsRequired">
/// True if the agent exits when an attach fails. Only the best-effort mode tolerates that (Cilium: pkg/datapath/loader).
/// </param>
/// <param name="Devices">The patterns that select the devices.</param>
/// <param name="DetectsDevices">True if Cilium also auto-detects devices that match no pattern.</param>
internal sealed record CiliumXdp(string Key, bool IsRequired, XdpProgram Program, IReadOnlyList<string> Devices, bool DetectsDevices)
{
    /// <summary>The helm values that set the acceleration mode, in order of precedence.</summary>
    private static readonly string[] s_values = ["extraConfig/bpf-lb-acceleration", "loadBalancer/acceleration"];

    /// <summary>Reads the XDP settings from the spec and the user's helm values. Returns null if XDP acceleration is disabled.</summary>
    public static CiliumXdp? Find(CiliumSpec cilium)
    {
        var values = new ValueReader(UserValues.Read(cilium, "", []).Values);
        var path = Array.Find(s_values, value => values.Text(value) is not null);
        var key = path is null ? "cilium.acceleration" : $"cilium.values.{path.Replace('/', '.')}";
        var mode = (path is null ? null : values.Text(path)) switch
        {
            null => cilium.Acceleration,
            "native" => AccelerationProfile.Native,
            "best-effort" => AccelerationProfile.BestEffort,
            _ => AccelerationProfile.Disabled,
        };
        var devices = values.Node("devices") is null ? cilium.Devices : values.Words("devices");
        var program = cilium.Version.IsAtLeast(1, 19) ? XdpProgram.WithFragments : XdpProgram.WithoutFragments;
        return mode == AccelerationProfile.Disabled
            ? null
            : new(key, mode == AccelerationProfile.Native, program, devices, devices.Count == 0 || values.Flag("forceDeviceDetection"));
    }
}
