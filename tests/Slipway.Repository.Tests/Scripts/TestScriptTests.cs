using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Slipway.Repository.Tests.Scripts;

/// <summary>These tests run ./test offline, on a machine that has nothing but the SDK.</summary>
public sealed class TestScriptTests : IDisposable
{
    private static readonly string[] s_unitProjects =
    [
        "Slipway.Core.Tests",
        "Slipway.MachineConfig.Tests",
        "Slipway.Repository.Tests",
        "Slipway.Xdp.Tests",
    ];

    private readonly Checkout _checkout = new();

    public TestScriptTests()
    {
        WriteSuite("Slipway.Integration.Tests", "nothing", "git", "vectors");
        foreach (var project in s_unitProjects)
        {
            WriteSuite(project, "nothing");
        }

        WriteSuite("Slipway.EndToEnd.Tests", "helm");
        WriteSuite("Slipway.Cluster.Tests", "cluster");
        WriteSuite("Slipway.Kernel.Tests", "kernel");
        WriteSuite("Slipway.Machines.Tests", "machines");
    }

    /// <summary>Three suites are started twice, and their fakes ignore the trait that splits them.</summary>
    [Theory]
    [InlineData("./test", 0, "6 passed, 0 failed, 10 skipped")]
    [InlineData(".ci/run", 1, "6 passed, 16 failed, 0 skipped")]
    public async Task Tests_and_stages_that_cannot_run_are_counted_by_reason(string script, int exitCode, string counts)
    {
        var run = await _checkout.RunAsync(script);

        Assert.True(run.ExitCode == exitCode, run.StandardError);
        Assert.EndsWith($"\n{counts}\n", run.StandardOutput, StringComparison.Ordinal);
        Assert.Contains("4 tests, the stage image: root is needed", run.StandardOutput, StringComparison.Ordinal);
        Assert.Matches(@"2 tests: git is missing\s+on Debian: apt-get install git\n", run.StandardOutput);
        Assert.Matches(@"2 tests: could not download \S+helm", run.StandardOutput);
    }

    [Theory]
    [InlineData("vectors", 1, "1 passed, 1 failed, 1 skipped")]
    [InlineData("vectors git", 0, "1 passed, 0 failed, 2 skipped")]
    public async Task CI_may_lack_only_the_needs_that_it_names(string needs, int exitCode, string counts)
    {
        var run = await _checkout.RunAsync($"SLIPWAY_MAY_LACK={needs}", ".ci/run", "integration");

        Assert.Equal((exitCode, counts), (run.ExitCode, run.StandardOutput.Split('\n')[^2]));
    }

    [Theory]
    [InlineData("./test", 0, "1 passed, 0 failed, 1 skipped")]
    [InlineData(".ci/run", 1, "1 passed, 1 failed, 0 skipped")]
    public async Task A_test_that_skips_itself_counts_in_the_same_way(string script, int exitCode, string counts)
    {
        _checkout.Write(
            Runner("Slipway.Integration.Tests"),
            """printf '<test result="%s" time="0" type="A">' Pass Skip >artifacts/results/integration.xml"""
        );
        File.Delete(_checkout["tests/Slipway.Integration.Tests/Traits.cs"]);

        var run = await _checkout.RunAsync(script, "integration");

        Assert.Equal((exitCode, counts), (run.ExitCode, run.StandardOutput.Split('\n')[^2]));
    }

    [Theory]
    [InlineData("kernel", "root is needed")]
    [InlineData("end-to-end", "could not download")]
    public async Task A_named_suite_that_cannot_run_fails_with_the_reason(string suite, string reason)
    {
        var run = await _checkout.RunAsync("./test", suite);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"error: {reason}", run.StandardError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_real_runner_lists_each_row_of_a_skipped_theory()
    {
        WriteSuite("Slipway.Integration.Tests", "curl");
        _checkout.Write(Runner("Slipway.Integration.Tests"), $"exec '{AppContext.BaseDirectory}Slipway.Repository.Tests' \"$@\"");
        _checkout.Variables.Add($"DOTNET_ROOT={Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())}");
        const string Theory = nameof(RunScriptTests.A_download_that_is_not_verified_leaves_nothing);

        var run = await _checkout.RunAsync("./test", "integration", "--filter-method", $"*{Theory}");

        Assert.Equal((1, "0 passed, 0 failed, 4 skipped"), (run.ExitCode, run.StandardOutput.Split('\n')[^2]));
        Assert.Contains("none of the chosen tests can run here", run.StandardError, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("A_download_that_is_not_verified", "0 passed, 0 failed, 4 skipped")]
    [InlineData("Every_path_that_a_page_names|A_download_that_is_not_verified", "2 passed, 0 failed, 4 skipped")]
    public async Task The_filter_of_dotnet_test_is_combined_with_the_needs(string filter, string counts)
    {
        WriteSuite("Slipway.Integration.Tests", "curl");
        _checkout.Write(Runner("Slipway.Integration.Tests"), $"exec '{AppContext.BaseDirectory}Slipway.Repository.Tests' \"$@\"");
        _checkout.Variables.Add($"DOTNET_ROOT={Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())}");

        var run = await _checkout.RunAsync("./test", "integration", "--filter", filter);

        Assert.Equal(counts, run.StandardOutput.Split('\n')[^2]);
    }

    [Theory]
    [InlineData("8 0 8 8", 0)]
    [InlineData("8 8 8 8", 8)]
    [InlineData("0 2 8 0", 2)]
    public async Task A_suite_of_several_projects_needs_a_match_in_one_and_a_failure_in_none(string exitCodes, int expected)
    {
        foreach (var (project, code) in s_unitProjects.Zip(exitCodes.Split(' ')))
        {
            var result = $"""echo '<test result="Pass" time="0" type="A">' >artifacts/results/{project}.xml""";
            _checkout.Write(Runner(project), code == "0" ? result : $"exit {code}");
        }

        var run = await _checkout.RunAsync("./test", "unit");

        Assert.Equal(expected, run.ExitCode);
    }

    [Fact]
    public async Task Without_the_script_a_test_that_needs_a_program_is_skipped_with_the_reason()
    {
        _checkout.Variables.Add($"DOTNET_ROOT={Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory())}");

        var run = await _checkout.RunAsync(
            $"{AppContext.BaseDirectory}Slipway.Repository.Tests",
            "--filter",
            "A_download_that_is_not_verified"
        );

        Assert.Contains("needs curl: run it with './test'", run.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stage_tells_its_wall_and_CPU_time_as_it_ends_also_when_it_fails()
    {
        _checkout.Write(Runner("Slipway.Integration.Tests"), "(ulimit -t 2; while :; do :; done); exit 2");
        File.Delete(_checkout["tests/Slipway.Integration.Tests/Traits.cs"]);

        var run = await _checkout.RunAsync("./test", "integration");

        Assert.Matches(@"\] integration failed after \d+:\d\d, and took 0:0[12] of CPU time\n", run.StandardOutput);
        Assert.Matches(@"\n  integration +\d+:\d\d +\d+:\d\d +0:0[12]\n", run.StandardOutput);
    }

    [Fact]
    public async Task A_stage_that_a_signal_ends_tells_its_times_and_counts_as_a_failure()
    {
        _checkout.Write(
            Runner("Slipway.Integration.Tests"),
            """echo '<test result="Pass" time="0" type="A">' >artifacts/results/integration.xml; kill 0"""
        );
        File.Delete(_checkout["tests/Slipway.Integration.Tests/Traits.cs"]);

        var run = await _checkout.RunAsync("./test", "integration");

        Assert.Equal((143, "1 passed, 1 failed, 0 skipped"), (run.ExitCode, run.StandardOutput.Split('\n')[^2]));
        Assert.Contains("integration was stopped after", run.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "idly")]
    public async Task A_process_that_a_test_leaves_behind_is_named_and_ended_and_fails_the_run()
    {
        _checkout.Write(
            Runner("Slipway.Integration.Tests"),
            """
            echo '<test result="Pass" time="0" type="A">' >artifacts/results/integration.xml
            sleep 600 &
            # A process has no readable environment during its exec, so the script could not recognize it then.
            until grep -qz '^sleep' /proc/$!/cmdline && grep -qz '^SLIPWAY_STAGE=' /proc/$!/environ; do :; done
            """
        );
        File.Delete(_checkout["tests/Slipway.Integration.Tests/Traits.cs"]);

        var run = await _checkout.RunAsync("./test", "integration");

        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), (run.ExitCode, run.StandardOutput.Split('\n')[^2]));
        Assert.Contains("a test of 'integration' has left this process behind: sleep 600", run.StandardOutput, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_need_of_a_test_is_in_the_table()
    {
        var table = await _checkout.RunAsync("bash", "-ec", ". .ci/prepare.sh; echo ${!NEEDS[@]}");
        var tests = Path.Combine(SourceTree.Root, "tests");
        var named = SourceTree
            .Files(tests)
            .SelectMany(file => Regex.Matches(File.ReadAllText(Path.Combine(tests, file)), "\"Needs\", \"([^\"]+)"))
            .Select(match => match.Groups[1].Value)
            .ToList();

        Assert.Contains("cluster", named);
        Assert.Empty(named.Except(table.StandardOutput.Split()));
    }

    public void Dispose() => _checkout.Dispose();

    private static string Runner(string project) => $"tests/{project}/bin/Release/{project}";

    /// <summary>Writes a runner that has a test for each need. A test passes unless its need is filtered out.</summary>
    private void WriteSuite(string project, params string[] needs)
    {
        _checkout.Write(
            Runner(project),
            $"""
            for report; do :; done
            for need in {string.Join(' ', needs)}; do
              case "$*" in
                *--list-tests*) printf '"%s": "%s"\n' uid 1 typeName A methodName $need key Needs value $need ;;
                *Needs=$need*) ;;
                *) echo '<test result="Pass" time="0" type="A">' >>artifacts/results/$report ;;
              esac
            done
            """
        );
        var traits = needs.Where(need => need != "nothing").Select(need => $"[Trait(\"Needs\", \"{need}\")]");
        File.WriteAllLines(_checkout[$"tests/{project}/Traits.cs"], traits);
    }
}
