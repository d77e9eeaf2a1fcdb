using dnlib.DotNet;

namespace Slipway.Repository.Tests.Architecture;

/// <summary>The command runs on macOS too. The platform analyzer knows of a native call only what its attributes say.</summary>
public sealed class PortabilityTests
{
    /// <summary>Functions of POSIX that take no structure.</summary>
    private static readonly string[] s_everywhere = ["access", "dup", "execv", "fchown", "geteuid", "link", "open"];

    private static readonly string[] s_needLinux = ["Attaching", "Chaining", "Interop", "Loading", "Maps", "Network"];

    public static TheoryData<string> Assemblies { get; } =
    ["slipway", "Slipway.Core", "Slipway.Extension", "Slipway.Kubernetes", "Slipway.MachineConfig", "Slipway.Talos"];

    [Theory]
    [MemberData(nameof(Assemblies))]
    public void A_native_call_is_the_same_everywhere_or_names_its_system(string assembly)
    {
        using var module = Load(assembly);

        Assert.Empty(
            from type in module.GetTypes()
            from method in type.Methods
            let import = method.CustomAttributes.Find("System.Runtime.InteropServices.LibraryImportAttribute")
            where import is not null && !s_everywhere.Contains(import.GetProperty("EntryPoint")?.Value.ToString())
            where !method.CustomAttributes.IsDefined("System.Runtime.Versioning.SupportedOSPlatformAttribute")
            select method.FullName
        );
    }

    [Fact]
    public void The_command_uses_no_part_of_the_filter_that_calls_the_kernel()
    {
        using var module = Load("slipway");

        Assert.DoesNotContain(module.GetTypeRefs(), type =>
            s_needLinux.Any(part => type.FullName.StartsWith($"Slipway.Xdp.{part}.", StringComparison.Ordinal))
        );
    }

    private static ModuleDefMD Load(string assembly) => ModuleDefMD.Load(Path.Combine(AppContext.BaseDirectory, $"{assembly}.dll"));
}
