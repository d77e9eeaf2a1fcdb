using System.Text.RegularExpressions;
using Slipway.Testing.Credentials;

namespace Slipway.EndToEnd.Tests.Installing;

[Trait("Needs", "release")]
public sealed partial class TarballTests
{
    private static string Packed => Path.GetFullPath("slipway", Release.Folder);

    [Fact]
    public async Task Unpacked_anywhere_and_linked_it_rehearses_a_day_0_run()
    {
        using var folder = new TemporaryFolder();

        await Release.RunAsync(
            folder,
            """
            mkdir 'my programs' bin
            tar -xzf "$1" -C 'my programs'
            ln -s "$PWD/my programs/slipway/slipway" bin/slipway
            cd 'my programs/slipway'
            sha256sum --check --quiet SHA256SUMS
            """,
            Release.Find("slipway-*-linux-x64.tar.gz")
        );

        var installed = folder.At("my programs", "slipway");
        Assert.Equal(
            Directory
                .EnumerateFiles(installed, "*", SearchOption.AllDirectories)
                .Select(file => Path.GetRelativePath(installed, file))
                .Order(StringComparer.Ordinal),
            File.ReadLines(Path.Combine(installed, "SHA256SUMS"))
                .Select(line => line.Split("  ")[1])
                .Append("SHA256SUMS")
                .Order(StringComparer.Ordinal)
        );
        await Release.RunAsync(
            folder,
            "cd \"$1\"; ls README.md docs/how-to/run-a-mainnet-validator.md docs/reference/commands.md docs/examples/lab.yaml",
            installed
        );
        await Release.RunAsync(folder, "bin/slipway extension check \"$1/slipway-xdp.tar\"; \"$1/slipway-probe\" --help", installed);
        await Release.AssertRehearsesAsync(folder, folder.At("bin", "slipway"));
    }

    [Fact]
    public void The_top_folder_shows_the_programs_and_the_manual() =>
        Assert.Equal(
            "README.md SHA256SUMS StandInChart THIRD-PARTY-NOTICES.txt completions docs "
                + "slipway slipway-probe slipway-rehearsal slipway-xdp.tar slipway.service",
            string.Join(' ', Directory.GetFileSystemEntries(Packed).Select(Path.GetFileName).Order(StringComparer.Ordinal))
        );

    [Fact]
    public void Every_link_of_the_manual_leads_to_a_file_of_the_package()
    {
        var links = (
            from page in Directory.GetFiles(Packed, "*.md", SearchOption.AllDirectories)
            from link in RelativeLink().Matches(File.ReadAllText(page))
            select (Page: page, Target: Path.GetFullPath(link.Value, Path.GetDirectoryName(page)!))
        ).ToList();

        Assert.Contains(links, link => link.Target.EndsWith("tests/acceptance.sh", StringComparison.Ordinal));
        Assert.True(File.Exists(Path.Combine(Packed, "docs/source/talos-patches/10-cni-none.yaml")));
        Assert.DoesNotContain(links, link => !link.Target.StartsWith(Packed, StringComparison.Ordinal) || !Path.Exists(link.Target));
    }

    [Fact]
    public async Task Slipway_is_one_file_whose_stack_traces_name_methods()
    {
        using var folder = new TemporaryFolder();

        var version = await Release.RunAsync(folder, "cp \"$1/slipway/slipway\" .; env -i ./slipway version", Release.Folder);

        Assert.Matches(@"\d+\.\d+\.\d+", version);
        // No input makes it crash. But nothing except a stack trace needs the name of this method.
        Assert.True(File.ReadAllBytes(folder.At("slipway")).AsSpan().IndexOf("OpenSequential"u8) >= 0);
    }

    [Fact]
    public async Task Without_helm_it_says_which_one_to_install()
    {
        using var folder = new TemporaryFolder();

        var run = await Release.TryAsync(
            folder,
            "env -i HOME=\"$PWD\" \"$1/slipway/slipway\" rehearse --control-planes 1 --workers 1 --secrets \"$2\"",
            Release.Folder,
            SharedSecrets.File
        );

        Assert.NotEqual(0, run.ExitCode);
        Assert.All(["helm not found", "helm 3.14 or later", "SLIPWAY_HELM"], words =>
            Assert.Contains(words, run.Error, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Every_package_has_its_checksum()
    {
        using var folder = new TemporaryFolder();

        var checkedFiles = await Release.RunAsync(folder, "cd \"$1\"; LC_ALL=C sha256sum --check SHA256SUMS", Release.Folder);

        Assert.Equal(
            Directory.GetFiles(Release.Folder).Select(file => $"{Path.GetFileName(file)}: OK").Except(["SHA256SUMS: OK"]).Order(),
            checkedFiles.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order()
        );
    }

    [GeneratedRegex(@"(?<=\]\()[^)#:]+(?=[)#])")]
    private static partial Regex RelativeLink();
}
