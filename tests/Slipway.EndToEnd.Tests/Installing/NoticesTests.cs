using System.IO.Compression;

namespace Slipway.EndToEnd.Tests.Installing;

[Trait("Needs", "release")]
public sealed class NoticesTests
{
    private static readonly string[] s_inAgent =
    [
        "\nSystem.CommandLine ",
        "NativeAOT",
        "apt-get source elfutils=",
        "apt-get source glibc=",
        "apt-get source libbpf=",
        "apt-get source openssl=",
        "GNU LESSER GENERAL PUBLIC LICENSE",
        "Permission is hereby granted",
    ];

    [Theory]
    [InlineData("tar -xzOf \"$1\"/slipway-*.tar.gz slipway/THIRD-PARTY-NOTICES.txt")]
    [InlineData("dpkg-deb --fsys-tarfile \"$1\"/slipway_*.deb | tar -xO ./usr/share/doc/slipway/THIRD-PARTY-NOTICES.txt")]
    public async Task A_package_with_the_programs_names_their_libraries_and_their_runtime(string extract)
    {
        using var folder = new TemporaryFolder();

        var notices = await Release.RunAsync(folder, extract, Release.Folder);

        string[] inPrograms = ["\nBouncyCastle.Cryptography ", "\nGrpc.Net.Client ", "\nMicrosoft.AspNetCore.App.", "Apache License"];
        Assert.All([.. s_inAgent, .. inPrograms], name => Assert.Contains(name, notices, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_extension_names_what_its_agent_links_and_nothing_else()
    {
        using var folder = new TemporaryFolder();

        var notices = await Release.RunAsync(
            folder,
            """
            tar -xf "$1/slipway/slipway-xdp.tar"
            tar -xzOf "blobs/sha256/$(ls -S blobs/sha256 | sed -n 1p)" --wildcards '*/THIRD-PARTY-NOTICES.txt'
            """,
            Release.Folder
        );

        Assert.All(s_inAgent, name => Assert.Contains(name, notices, StringComparison.Ordinal));
        Assert.DoesNotContain("BouncyCastle.Cryptography", notices, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_NuGet_package_has_its_notices() => Assert.All(Directory.GetFiles(Release.Folder, "*.nupkg"), package =>
        {
            using var archive = ZipFile.OpenRead(package);
            using var notices = new StreamReader(Assert.Single(archive.Entries, entry => entry.Name == "THIRD-PARTY-NOTICES.txt").Open());
            Assert.Contains("\nYamlDotNet ", notices.ReadToEnd(), StringComparison.Ordinal);
        });
}
