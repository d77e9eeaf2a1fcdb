using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Installing;

[Trait("Needs", "release")]
[Trait("Runs", "idly")]
public sealed class ReproducibleBuildTests
{
    /// <summary>No compiler stays for the next build, or comes from an earlier one.</summary>
    private const string BuildAgain = """
        . "$1/../../.ci/prepare.sh"
        . "$SLIPWAY_ROOT/.ci/release.sh"
        clone_working_tree "$PWD/far/away"
        export SLIPWAY="$1/slipway/slipway" RunAnalyzers=false UseSharedCompilation=false MSBUILDDISABLENODEREUSE=1
        BUILD_FOLDER="$PWD" far/away/clone/image/build.sh --to again.tar
        # On a busy machine, MSBuild can leave a task host behind.
        grep -lszxF "BUILD_FOLDER=$PWD" /proc/[0-9]*/environ | cut -d / -f 3 | xargs -r kill || true
        """;

    [Fact]
    public async Task Sources_in_another_folder_give_the_extension_of_the_release_byte_for_byte()
    {
        using var folder = new TemporaryFolder();

        var build = await Release.TryAsync(folder, 3 * SlipwayProcess.Patience, BuildAgain, Release.Folder);

        Assert.True(build.ExitCode == 0, build.Out + build.Error);
        await Release.RunAsync(folder, "cmp again.tar \"$1/slipway/slipway-xdp.tar\"", Release.Folder);
    }
}
