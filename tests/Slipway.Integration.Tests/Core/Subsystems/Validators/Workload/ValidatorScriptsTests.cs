using System.Diagnostics;
using Slipway.Core.Validators;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Workload;

/// <summary>The scripts of the validator's container, in real shells.</summary>
public sealed class ValidatorScriptsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("sh", "4-6,36,38-39", "", "4", "39")]
    [InlineData("bash", "4-6,36,38-39", "4,38,39", "5", "36")]
    [InlineData("sh", "14", "4", "14", "14")]
    public async Task PoH_and_XDP_get_CPUs_of_the_pod_and_other_arguments_stay(
        string shell,
        string allowed,
        string taken,
        string poh,
        string xdp
    )
    {
        using var start = Start(
            shell,
            allowed,
            taken,
            """printf '%s\n' "$@"; exit 42""",
            "--a=@POH_CPU@",
            "* $HOME,'",
            "",
            "--b=@XDP_CPU@"
        );

        Assert.Equal((42, $"--a={poh}\n* $HOME,'\n\n--b={xdp}\n"), await EndAsync(start));
    }

    [Theory]
    [InlineData("""echo "$*"; kill -USR1 "$(cat pid)" """, 0, "-l /data/ledger exit --force\n")]
    [InlineData("exit 1", 143, "")]
    [InlineData("exit 124", 137, "")]
    [InlineData("""echo Exit request sent; (sleep 1; kill -USR1 "$(cat pid)") >/dev/null & exit 124""", 0, "Exit request sent\n")]
    public async Task SIGTERM_asks_the_validator_to_exit_and_ends_one_that_does_not_answer(string onExit, int status, string output)
    {
        // The signal comes when the shell sleeps in wait, and so has its handler.
        var validator = $"""
            if [ "$3" = exit ]; then {onExit}; exit; fi
            trap 'exit 0' USR1
            echo $$ >pid
            until grep -q '^State:.S' /proc/$PPID/status; do sleep 0.05; done
            kill $PPID
            while :; do sleep 0.05; done
            """;
        using var start = Start("sh", "0", "", validator);

        Assert.Equal((status, output), await EndAsync(start));
    }

    [Theory]
    [InlineData("Validator startup: SearchingForRpcService...", "looks for a node that has a snapshot")]
    [InlineData(
        "Validator startup: DownloadingSnapshot { slot: 70, rpc_addr: 192.0.2.1:8899 }...",
        "downloads the snapshot of slot 70, and has 0.2 GB so far"
    )]
    [InlineData("Validator startup: DownloadingSnapshot { slot: 7, rpc_addr: 192.0.2.1:8899 }...", "downloads the snapshot of slot 7")]
    [InlineData("Validator startup: LoadingLedger...", "loads its snapshot")]
    [InlineData("Validator startup: ProcessingLedger { slot: 70, max_slot: 95 }...", "replays its ledger at slot 70, with 25 slots to go")]
    [InlineData(
        "Validator startup: WaitingForSupermajority { slot: 70, gossip_stake_percent: 43 }...",
        "waits for a supermajority at slot 70, and sees 43% of the stake; 80% is needed"
    )]
    [InlineData("Identity: 11111111111111111111111111111111", "has received no shreds yet")]
    [InlineData("Validator startup: SomethingNew...", null)]
    [InlineData("Unable to connect to validator: Connection refused", null)]
    public async Task The_progress_of_a_start_is_read_from_a_monitor_that_never_ends(string line, string? text)
    {
        var monitor = $"printf '%s\\n' 'Ledger location: ledger' Initializing... Connecting... '{line}'; exec sleep 600";
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "validator"), monitor, Cancel);
        await using var download = File.Create($"{_folder.CreateSubdirectory("ledger/remote")}/tmp-snapshot-70-hash.tar.zst");
        download.SetLength(200_000_000);
        var script = StartProgress.Command("ledger")[2].Replace("agave-validator", "sh validator", StringComparison.Ordinal);
        using var progress = Run("bash", script, ["ledger", "."]);

        var (status, output) = await EndAsync(progress);

        Assert.Equal(text, status == 0 ? StartProgress.Parse(output)?.Text : null);
    }

    /// <summary>On a busy machine the monitor answers before timeout is ready to pass on a signal. Here it never is.</summary>
    [Fact]
    public async Task The_monitor_ends_with_the_script_without_the_help_of_timeout()
    {
        const string Monitor = "kill -KILL $PPID; echo 'Validator startup: LoadingLedger...'; sleep 60; echo survived >&2";
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "validator"), Monitor, Cancel);
        var script = StartProgress.Command("ledger")[2].Replace("agave-validator", "sh validator", StringComparison.Ordinal);
        using var progress = Run("bash", script, ["ledger", "."]);

        Assert.Equal((0, "LoadingLedger...\n"), await EndAsync(progress));
        Assert.DoesNotContain("survived", await progress.StandardError.ReadToEndAsync(Cancel), StringComparison.Ordinal);
    }

    private Process Start(string shell, string allowed, string taken, string validator, params string[] arguments)
    {
        var program = Path.Combine(_folder.FullName, "validator");
        File.WriteAllText(program, validator);
        File.WriteAllText(
            Path.Combine(_folder.FullName, "status"),
            $"Cpus_allowed:\tff\nCpus_allowed_list:\t{allowed}\nMems_allowed:\t1\n"
        );
        var script = ValidatorScripts
            .Start.Replace("/proc/self/status", "status", StringComparison.Ordinal)
            .Replace("agave-validator", "sh validator", StringComparison.Ordinal);
        return Run(shell, script, ["/data/ledger", taken, .. arguments]);
    }

    private Process Run(string shell, string script, string[] arguments) =>
        Process.Start(
            new ProcessStartInfo(shell, ["-c", script, "script", .. arguments])
            {
                WorkingDirectory = _folder.FullName,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;

    private static async Task<(int Status, string Output)> EndAsync(Process process)
    {
        var output = await process.StandardOutput.ReadToEndAsync(Cancel);
        await process.WaitForExitAsync(Cancel);
        return (process.ExitCode, output);
    }
}
