using System.Reflection.PortableExecutable;

namespace Slipway.EndToEnd.Tests.Installing;

[Trait("Needs", "release")]
public sealed class ToolTests
{
    [Fact]
    public async Task Installed_by_dotnet_it_has_code_for_every_system_and_rehearses_a_day_0_run()
    {
        using var folder = new TemporaryFolder();

        var installed = await Release.RunAsync(
            folder,
            """
            export HOME="$PWD" DOTNET_CLI_HOME="$PWD" DOTNET_GENERATE_ASPNET_CERTIFICATE=false DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK=true
            dotnet tool install --global Slipway --source "$1" >&2
            cd .dotnet/tools/.store/slipway/*/slipway/*/tools/*/any
            for file in slipway-probe slipway-xdp.tar; do cmp "$file" "$1/slipway/$file"; done
            printf %s "$PWD"
            """,
            Release.Folder
        );

        var files = Directory.GetFiles(installed, "*", SearchOption.AllDirectories);
        // The probe runs on nodes.
        Assert.Equal(["slipway-probe"], files.Where(IsElf).Select(Path.GetFileName));
        Assert.All(files.Where(file => Path.GetExtension(file) == ".dll"), file =>
        {
            using var assembly = new PEReader(File.OpenRead(file));
            Assert.Equal(Machine.I386, assembly.PEHeaders.CoffHeader.Machine); // Which is how AnyCPU is written.
        });
        await Release.AssertRehearsesAsync(folder, folder.At(".dotnet", "tools", "slipway"), withDotNet: true);
    }

    private static bool IsElf(string file) => File.ReadAllBytes(file).AsSpan().StartsWith("\u007fELF"u8);
}
