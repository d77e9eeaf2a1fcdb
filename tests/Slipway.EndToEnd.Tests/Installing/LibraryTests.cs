using System.IO.Compression;
using System.Xml.Linq;
using Slipway.EndToEnd.Tests.Rehearse;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Installing;

/// <summary>The examples in the README and the doc comments of each NuGet package, compiled against that package and run.</summary>
[Collection(nameof(StandingCluster))]
[Trait("Needs", "release")]
public sealed class LibraryTests(StandingCluster cluster)
{
    /// <summary>
    /// Slipway's packages come from the release alone, into a cache of their own, where no older one of the same version can lie. What
    /// they depend on comes from the cache that building them has filled.
    /// </summary>
    private const string Build = """
        cat >nuget.config <<END
        <configuration>
          <packageSources>
            <clear /><add key="release" value="$1" /><add key="cache" value="${NUGET_PACKAGES:-$HOME/.nuget/packages}" />
          </packageSources>
          <packageSourceMapping>
            <packageSource key="release"><package pattern="Slipway.*" /></packageSource>
            <packageSource key="cache"><package pattern="*" /></packageSource>
          </packageSourceMapping>
        </configuration>
        END
        echo '<Solution><Project Path="Talos/Talos.csproj" /><Project Path="MachineConfig/MachineConfig.csproj" /></Solution>' >all.slnx
        NUGET_PACKAGES="$PWD/packages" dotnet build all.slnx -v q -nologo -m:1 --disable-build-servers
        """;

    [Fact]
    public async Task The_examples_list_the_services_of_a_node_and_patch_its_config()
    {
        using var folder = new TemporaryFolder();
        var ofTalos = WriteExamples(folder, "Talos", "Api", "Connections", "Cosi", "Pki", "Talosconfig", "Tls");
        var ofConfigs = WriteExamples(folder, "MachineConfig");
        var render = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start { Folder = cluster.Folder },
            ["config", "render", "--talos-version", "v1.13.0", "--show-secrets", "--output-dir", folder.At("configs")]
        );
        Assert.True(render.ExitCode == 0, render.Error);

        await Release.RunAsync(folder, Build, Release.Folder);

        var talosconfig = Path.Combine(Path.GetDirectoryName(cluster.Kubeconfig)!, "talosconfig");
        Assert.Contains("kubelet Running", await Release.RunAsync(folder, "dotnet Talos/bin/Debug/Talos.dll \"$1\"", talosconfig));
        var config = Directory.GetFiles(folder.At("configs"), "*.yaml")[0];
        var patched = await Release.RunAsync(folder, "dotnet MachineConfig/bin/Debug/MachineConfig.dll \"$1\"", config);
        Assert.Contains("vm.swappiness: '7'", patched);

        File.Copy(talosconfig, folder.At("talosconfig"));
        File.Copy(config, folder.At("worker.yaml"));
        var printed = await Release.RunAsync(folder, "for name in Talos MachineConfig; do dotnet $name/bin/Debug/$name.dll; done");
        Assert.All([.. ofTalos, .. ofConfigs], text => Assert.Contains(text, printed, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Slipway.Talos", "Slipway.Core")]
    [InlineData("Slipway.Core", "Slipway.MachineConfig")]
    public void A_library_takes_only_its_own_version_of_one_whose_internals_it_uses(string library, string used)
    {
        var package = Release.Find($"{library}.*.nupkg");
        var version = Path.GetFileNameWithoutExtension(package)[$"{library}.".Length..];
        using var archive = ZipFile.OpenRead(package);
        using var nuspec = new StreamReader(archive.GetEntry($"{library}.nuspec")!.Open());

        Assert.Contains($"<dependency id=\"{used}\" version=\"[{version}]\"", nuspec.ReadToEnd(), StringComparison.Ordinal);
    }

    /// <summary>Writes a program that runs the README's example when it gets an argument, and else those of the doc comments.</summary>
    /// <param name="parts">The namespaces below the library's own that the doc comments use.</param>
    /// <returns>The comments in the examples of the doc comments: each is a part of what its line prints.</returns>
    private static List<string> WriteExamples(TemporaryFolder folder, string library, params string[] parts)
    {
        var package = Release.Find($"Slipway.{library}.*.nupkg");
        var version = Path.GetFileNameWithoutExtension(package)[$"Slipway.{library}.".Length..];
        using var archive = ZipFile.OpenRead(package);
        using var readme = new StreamReader(archive.GetEntry("README.md")!.Open());
        var example = readme.ReadToEnd().Split("```")[1].Split('\n')[1..^1];
        Assert.InRange(example.Length, 1, 10);

        var framework = $"net{Environment.Version.ToString(2)}";
        using var docs = archive.GetEntry($"lib/{framework}/Slipway.{library}.xml")!.Open();
        var snippets = XDocument.Load(docs).Descendants("example").Elements("code").Select(code => code.Value).ToList();
        Assert.NotEmpty(snippets);
        var imports = example.Where(line => line.StartsWith("using Slipway", StringComparison.Ordinal)).ToList();

        Directory.CreateDirectory(folder.At(library));
        File.WriteAllLines(
            folder.At(library, "Program.cs"),
            [
                .. imports.Union([.. parts.Select(part => $"using Slipway.{library}.{part};"), "using Slipway.MachineConfig.Versions;"]),
                "using System.Security.Cryptography;",
                "if (args.Length > 0) {",
                .. example.Where(line => !imports.Contains(line)),
                "} else {",
                // The others use the connection that one of them makes.
                .. snippets.Where(Connects),
                .. snippets.Where(snippet => !Connects(snippet)).Select(snippet => $"{{{snippet}}}"),
                "}",
            ]
        );
        File.WriteAllText(
            folder.At(library, $"{library}.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>{framework}</TargetFramework>
                <AppendTargetFrameworkToOutputPath>false</AppendTargetFrameworkToOutputPath>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <WarningsAsErrors>nullable</WarningsAsErrors>
                <RunAnalyzers>false</RunAnalyzers>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="Slipway.{library}" Version="{version}" /></ItemGroup>
            </Project>
            """
        );
        return [.. snippets.SelectMany(snippet => snippet.Split('\n')).SelectMany(line => line.Split("; // ").Skip(1))];

        static bool Connects(string snippet) => snippet.Contains("var connection", StringComparison.Ordinal);
    }
}
