using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Workload;

/// <summary>One table of cases runs against the steps of a switch in a real shell, and against their twin in the rehearsal.</summary>
public sealed partial class HolderScriptsTests : IDisposable
{
    private const string History = "vote_history-staked.bin MTAz\n";

    private const string Late = "s, and may still be carried out";

    /// <summary>These functions stand in for the client, and for the programs whose failure a case needs. No time passes.</summary>
    private const string Programs = """
        solana-keygen() {
          case $fault:$1:$2 in
            NoKeygen:new:*) return 1 ;;
            *:new:*) echo own >"${*: -1}" ;;
            WrongKey:*:/keys/*) echo wrong ;;
            *:/keys/*) echo staked ;;
            *) echo own ;;
          esac
        }
        timeout() {
          local key=$(solana-keygen pubkey "${*: -1}")
          echo "New validator identity path: ${*: -1}"
          case $fault:$key in
            Starting:*) echo "Validator command failed: admin rpc error: Retry once validator start up is complete"; return 1 ;;
            SlowAdmin:* | LateTake:staked) return 124 ;;
            IgnoresCalls:*) return 0 ;;
          esac
          [[ $key == own || -e vote_history-staked.bin || $* == *--do-not-require-vote-history* ]] && printf %s "$key" >identity
        }
        sleep() { [[ $fault != KeepsVoting ]] || { echo more >>vote_history-staked.bin; SECONDS=99; }; }
        sync() { [[ $fault != DiskFull ]]; }
        flock() { [[ $fault != Locked ]]; }

        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-");

    /// <summary>
    /// A case is a step with its window, the client's identity, a fault, then the exit code with the record and the identity afterwards,
    /// and what the step prints. The cluster is at slot 100.
    /// </summary>
    public static TheoryData<string, string, string, string, string> Cases { get; } =
        new()
        {
            { "show", "own", "None", "0 old own", "old\nstaked\nown" },
            { "show", "own", "Locked", "75 old own", "could not lock ." },
            { "record", "staked", "None", "0 new staked", "" },
            { "record", "own", "None", "75 old own", "it does not run as staked" },
            { "record", "staked", "Locked", "75 old staked", "could not lock ." },
            { "spare", "own", "Frozen", "0 new own", "" },
            { "spare", "staked", "None", "75 old staked", "it has the identity already" },
            { "prepare", "own", "None", "0 new own", "" },
            { "prepare", "staked", "None", "75 old staked", "it has the identity already" },
            { "prepare", "own", "WrongKey", "1 old own", "identity.json in its Secret is not staked" },
            { "prepare", "own", "SlowAdmin", "1 old own", $"set-identity did not answer within 10 {Late}" },
            { "prepare", "own", "NoKeygen", "1 old own", "it cannot make an unstaked key in ." },
            { "release 0 100", "staked", "None", "0 new own", History },
            { "release 0 99", "staked", "None", "75 old staked", "a leader slot is about to begin" },
            { "release", "own", "None", "0 new own", "" },
            { "release", "staked", "Frozen", "75 old staked", "its RPC does not answer" },
            { "release", "staked", "DiskFull", "1 old staked", "it cannot write to ." },
            {
                "release",
                "staked",
                "Starting",
                "1 new staked",
                "Validator command failed: admin rpc error: Retry once validator start up is complete"
            },
            { "release", "staked", "SlowAdmin", "1 new staked", $"set-identity did not answer within 5 {Late}" },
            { "release", "staked", "IgnoresCalls", "1 new staked", "it was not seen to let go of staked" },
            { "release", "staked", "KeepsVoting", "1 new own", "its vote history keeps changing" },
            { "take 100 100", "own", "None", "0 new staked", "" },
            { "take 101 200", "own", "None", "75 old own", "it has fallen behind" },
            { "take 0 99", "own", "None", "75 old own", "a leader slot is about to begin" },
            { "take 0 99", "own", "Lags", "75 old own", "a leader slot is about to begin" },
            { "take", "own", "NoHistory", "0 new staked", "" },
            { "take", "own", "CutOff", "75 old own", "the vote history did not arrive whole" },
            { "take", "own", "Outdated", "75 old own", "its record of the holder has changed meanwhile" },
            { "take", "staked", "None", "75 old staked", "it has the identity already" },
            { "take", "own", "WrongKey", "1 old own", "identity.json in its Secret is not staked" },
            { "take", "own", "DiskFull", "1 old own", "it cannot write to ." },
            { "take", "own", "LateTake", "1 new own", $"set-identity did not answer within 10 {Late}" },
            { "take", "own", "IgnoresCalls", "1 new own", "it was not seen to take staked" },
        };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task The_script_does_as_the_table_says(string step, string identity, string fault, string outcome, string printed)
    {
        await File.WriteAllTextAsync(At("identity"), identity, Cancel);
        await File.WriteAllTextAsync(At("slipway-holder-w1-account"), "old", Cancel);
        await File.WriteAllTextAsync(At("slipway-holder-w1-account-unstaked.json"), fault == "NoKeygen" ? "" : "own", Cancel);
        if (identity == "staked")
        {
            await File.WriteAllTextAsync(At("vote_history-staked.bin"), "103", Cancel);
        }

        using var rpc = new TcpListener(IPAddress.Loopback, 0);
        rpc.Start();
        var serving = Task.Factory.StartNew(() => Serve(rpc, fault), Cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var result = await RunAsync(fault, Words(step, fault, ((IPEndPoint)rpc.LocalEndpoint).Port));
        rpc.Stop();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal((outcome, printed.Trim()), Describe(result, Read("slipway-holder-w1-account"), Read("identity")));
        if (result.ExitCode == 0)
        {
            Assert.Equal(Read("identity") == "staked" && fault != "NoHistory" ? "103" : null, Read("vote_history-staked.bin"));
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_twin_does_as_the_table_says(string step, string identity, string fault, string outcome, string printed)
    {
        var twin = new SimulatedIdentities(Assert.Fail) { SlotsBehind = _ => fault == "Lags" ? 10 : 0 };
        twin.Advance(100, [new("w1", "1", "account", ObeysRecord: true, 0)]);
        twin.Step("w1", [identity == "staked" ? "take" : "spare", ".", "", "", "staked", "-", "old"], "end\n", "own");
        twin.Inflict("w1", Enum.TryParse<ClientFaults>(fault, out var known) ? known : ClientFaults.None);

        var result = twin.Step("w1", Words(step, fault, 0), Input(fault), identity, "staked");

        Assert.Equal((outcome, printed.Trim()), Describe(result, twin.ReadRecord("w1-account"), twin.IsHolder("w1") ? "staked" : "own"));
    }

    [Fact]
    public void The_table_reaches_every_refusal_of_the_script()
    {
        var refusals = Refusal().Matches(HolderScripts.Step).Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(refusals);
        Assert.All(refusals, refusal => Assert.Contains(Cases, row => row.Data.Item5.StartsWith(refusal, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Kill_proves_nothing_where_no_client_has_started() =>
        Assert.Equal(
            ("", null),
            ((await RunAsync("None", ["kill", _folder.FullName, "w1-account", "new"])).Output, Read("slipway-holder-w1-account"))
        );

    [Theory]
    [InlineData("None", HolderScripts.Revoked, "new")]
    [InlineData("DiskFull", "", null)]
    [InlineData("Locked", "", null)]
    [InlineData("GivenUp", "", null)]
    public async Task Kill_ends_the_client_of_its_own_ledger_and_no_other(string fault, string proof, string? record)
    {
        using var own = Start("trap '' TERM; echo; read -r", [$"--ledger={_folder.FullName}", "--identity=key"]);
        using var other = Start("echo; read -r", [$"--ledger={_folder.FullName}2", "--identity=key"]);
        await own.StandardOutput.ReadLineAsync(Cancel);
        await other.StandardOutput.ReadLineAsync(Cancel);

        var result = await RunAsync(fault, ["kill", _folder.FullName, "w1-account", "new"]);

        own.StandardInput.Close();
        other.StandardInput.Close();
        await Task.WhenAll(own.WaitForExitAsync(Cancel), other.WaitForExitAsync(Cancel));
        Assert.Equal((fault == "GivenUp" ? 1 : 137, 1), (own.ExitCode, other.ExitCode));
        Assert.Equal((proof, record), (result.Output, Read("slipway-holder-w1-account")));
    }

    [GeneratedRegex("(?:fail|postpone) \"([^\"$]+)")]
    private static partial Regex Refusal();

    private static (string, string) Describe(CommandResult result, string? record, string? identity) =>
        ($"{result.ExitCode} {record} {identity}", (result.Output + result.Error).Trim());

    private static string[] Words(string step, string fault, int port) =>
        [step.Split(' ')[0], ".", "w1-account", $"{port}", "staked", fault == "Outdated" ? "older" : "old", "new", .. step.Split(' ')[1..]];

    private static string Input(string fault) =>
        fault switch
        {
            "NoHistory" => "end\n",
            "CutOff" => History,
            "GivenUp" => "",
            _ => $"{History}end\n",
        };

    private string At(string name) => Path.Combine(_folder.FullName, name);

    private string? Read(string name) => File.Exists(At(name)) ? File.ReadAllText(At(name)).Trim() : null;

    private async Task<CommandResult> RunAsync(string fault, string[] words)
    {
        await File.WriteAllTextAsync(At("input"), Input(fault), Cancel);

        // A busy machine must not look like a client that hangs.
        var script = words[0] switch
        {
            "show" => HolderScripts.Show,
            "kill" => HolderScripts.Kill,
            _ => HolderScripts.Step.Replace("-t 5 ", "", StringComparison.Ordinal),
        };
        using var shell = Start($"exec <input; fault={fault}\n{Programs}{script}", words);
        var (output, error) = (await shell.StandardOutput.ReadToEndAsync(Cancel), await shell.StandardError.ReadToEndAsync(Cancel));
        await shell.WaitForExitAsync(Cancel);
        return new(shell.ExitCode, output, error);
    }

    private Process Start(string script, string[] words) =>
        Process.Start(
            new ProcessStartInfo("bash", ["-c", script, HolderScripts.Name, .. words])
            {
                WorkingDirectory = _folder.FullName,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;

    private void Serve(TcpListener rpc, string fault)
    {
        while (true)
        {
            using var client = rpc.AcceptTcpClient();
            var request = "";
            while (!request.EndsWith("]}", StringComparison.Ordinal) && client.GetStream().ReadByte() is >= 0 and var next)
            {
                request += (char)next;
            }

            var result = $"{JsonNode.Parse(request.Split("\r\n\r\n")[1])!["method"]}" switch
            {
                "getIdentity" => $$"""{"identity":"{{Read("identity")}}"}""",
                "getSlot" when fault == "Lags" => "90",
                _ => "100",
            };
            var answer = fault == "Frozen" ? "" : $"HTTP/1.0 200 OK\r\n\r\n{{\"jsonrpc\":\"2.0\",\"result\":{result},\"id\":1}}\n";
            client.GetStream().Write(Encoding.UTF8.GetBytes(answer));
        }
    }
}
