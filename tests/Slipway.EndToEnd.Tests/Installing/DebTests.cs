namespace Slipway.EndToEnd.Tests.Installing;

/// <summary>Real dpkg, in a root of its own.</summary>
[Trait("Needs", "release")]
[Trait("Needs", "namespaces")]
public sealed class DebTests
{
    private const string Dpkg = "dpkg --root=\"$PWD/root\" --log=/dev/null";

    /// <summary>A root with this machine's records and libraries of the packages that the .deb in $1 depends on, and no others.</summary>
    private const string MakeRoot = """
        mkdir -p root/var/lib/dpkg/{info,updates} root/{proc,dev,tmp}
        touch root/dev/{null,urandom}
        for package in $(dpkg-deb --field "$1" Depends | sed 's/([^)]*)//g; s/,//g'); do
          dpkg-query --status "$package" | grep -E '^(Package|Status|Version|Architecture|Maintainer|Description):'
          echo
          touch "root/var/lib/dpkg/info/$package.list"
          [[ $package != lib* ]] || dpkg-query --listfiles "$package" | grep -E '\.so\.[0-9.]+$' | xargs cp -L --parents -t root
        done >root/var/lib/dpkg/status
        """;

    private const string InRoot = """
        unshare --mount --pid --fork --kill-child --mount-proc=root/proc bash -ec '
          for device in null urandom; do mount --bind "/dev/$device" "root/dev/$device"; done
          exec env -i HOME=/tmp "$(command -v chroot)" --userspec=65534:65534 root /usr/bin/slipway "$@"' bash "$@"
        """;

    [Fact]
    public async Task It_runs_with_its_dependencies_alone_enables_nothing_and_leaves_nothing()
    {
        using var folder = new TemporaryFolder();
        var deb = Release.Find("slipway_*_amd64.deb");
        await Release.RunAsync(folder, MakeRoot, deb);

        await Release.RunAsync(folder, $"{Dpkg} --install \"$1\"", deb);

        Assert.Equal("", await Release.RunAsync(folder, $"{Dpkg} --verify slipway"));
        // The first needs OpenSSL, which no program links, and the second all of .NET.
        Assert.Contains("certs:", await Release.RunAsync(folder, InRoot, "secrets", "generate", "--output-file", "-"));
        Assert.Contains("--control-planes", await Release.RunAsync(folder, InRoot, "rehearse", "--help"));
        var start = File.ReadLines(folder.At("root/usr/lib/systemd/system/slipway.service"))
            .Single(line => line.StartsWith("ExecStart=", StringComparison.Ordinal));
        Assert.True(File.Exists(folder.At($"root{start.Split('=', ' ')[1]}")), start);
        Assert.Equal("", await Release.RunAsync(folder, "find root -path '*.wants/*'"));
        Assert.Equal("./\n./control\n./md5sums\n", await Release.RunAsync(folder, "dpkg-deb --ctrl-tarfile \"$1\" | tar -t", deb));
        Assert.Contains(
            "slipway",
            await Release.RunAsync(folder, ". root/usr/share/bash-completion/completions/slipway; complete -p slipway")
        );

        Assert.Equal("", await Release.RunAsync(folder, $"{Dpkg} --purge slipway >&2; find root -iname '*slipway*'"));
    }
}
