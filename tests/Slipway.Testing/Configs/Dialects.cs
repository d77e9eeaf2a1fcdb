using Slipway.Core.Spec;

namespace Slipway.Testing.Configs;

/// <summary>Lists each role in each Talos minor version.</summary>
internal static class Dialects
{
    public static readonly string[] Versions = ["1.10.9", "1.11.6", "1.12.11", "1.13.9", "1.14.0-rc.1"];

    public static TheoryData<string, NodeRole> All()
    {
        var data = new TheoryData<string, NodeRole>();
        foreach (var version in Versions)
        {
            data.Add(version, NodeRole.ControlPlane);
            data.Add(version, NodeRole.Worker);
        }

        return data;
    }
}
