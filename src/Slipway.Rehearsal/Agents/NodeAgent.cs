using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Files;

namespace Slipway.Rehearsal.Agents;

/// <summary>
/// Runs a real agent in its own network and mount namespaces, with NICs named like the machine's. A shell owns the namespaces and exits
/// when its input closes, so nothing is left behind however the rehearsal ends.
/// </summary>
internal sealed class NodeAgent : IDisposable
{
    private const string StatusFolder = "/run/slipway/xdp";

    /// <summary>
    /// The shell script. $1 is the folder, $2 lists the NICs, and the rest is the agent's command line. It remounts /sys, which shows the
    /// NICs of the namespace that mounted it.
    /// </summary>
    private const string Home = """
        # Ctrl-C reaches the whole terminal: a shell that dies of it would leave its agent behind, which a shell makes deaf to it.
        trap '' INT HUP
        folder=$1; links=$2; shift 2
        mount -t sysfs sysfs /sys
        mount -t tmpfs tmpfs /run
        mkdir -p /run/slipway/xdp
        mount --bind "$folder/run" /run/slipway/xdp
        mount -t bpf bpf "$folder/bpf"
        ip link set lo up
        number=0
        for link in $links; do
          ip link add "$link" type veth peer name "slw-wire$number"
          ip addr add "192.0.2.$((number + 1))/24" dev "$link"
          ip link set "slw-wire$number" up
          ip link set "$link" up
          number=$((number + 1))
        done
        # The lines of its input start and stop the agent in turn.
        while read -r start; do
          "$@" <&- &
          agent=$!
          read -r stop || true
          kill -TERM "$agent"
          wait "$agent" || true
        done
        """;

    /// <summary>The wall-clock timeout for the agent to start or exit.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly string _folder;
    private readonly Process _shell;

    /// <summary>When the agent was started; null while it is stopped.</summary>
    private DateTime? _startedAt;

    public NodeAgent(AgentProgram program, string folder, IReadOnlyList<string> links, string? config)
    {
        _folder = folder;
        Directory.CreateDirectory(Path.Combine(folder, "run"));
        Directory.CreateDirectory(Path.Combine(folder, "bpf"));
        var start = new ProcessStartInfo(
            "unshare",
            [
                "--net",
                "--mount",
                "sh",
                "-ec",
                Home,
                "agent",
                folder,
                string.Join(' ', links),
                program.Agent,
                "run",
                "--config",
                ConfigFile,
                "--object",
                program.Filter,
                "--pins",
                Path.Combine(folder, "bpf", "slipway"),
                "--state",
                Path.Combine(folder, "state"),
            ]
        )
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        // Otherwise the runtime leaves a diagnostics socket behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        _shell = Process.Start(start)!;
        _shell.ErrorDataReceived += (_, _) => { };
        _shell.OutputDataReceived += (_, _) => { };
        _shell.BeginErrorReadLine();
        _shell.BeginOutputReadLine();
        Start(config);
    }

    private string ConfigFile => Path.Combine(_folder, "xdp.json");

    /// <summary>Starts a stopped agent.</summary>
    /// <param name="config">The content of the agent's config file; null to write no file.</param>
    public void Start(string? config)
    {
        if (config is not null)
        {
            PrivateFiles.Write(ConfigFile, config);
        }

        _startedAt = DateTime.UtcNow;
        Toggle();
    }

    /// <summary>Stops the agent's process. Its filter stays attached and its files remain.</summary>
    public void Stop()
    {
        if (_startedAt is not null)
        {
            _startedAt = null;
            Toggle();
        }
    }

    /// <summary>
    /// Waits for the agent's first status, then reads one of its files. The writtenAt and startedAt times are shifted to the rehearsal's
    /// clock, which runs ahead of the real clock that the agent uses.
    /// </summary>
    /// <param name="path">The file's path on the node.</param>
    /// <returns>Null if the agent has not written the file.</returns>
    public async Task<string?> ReadAsync(string path, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var waited = Stopwatch.StartNew();
        while (!HasSettled() && waited.Elapsed < s_patience && !_shell.HasExited)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), cancellationToken);
        }

        if (Parse(Path.Combine(_folder, "run", Path.GetFileName(path))) is not { } file)
        {
            return null;
        }

        var ahead = now - DateTimeOffset.UtcNow;
        Shift(file, "writtenAt", ahead);
        Shift(file, "startedAt", ahead);
        return file.ToJsonString() + "\n";
    }

    /// <summary>Closes the shell's input, which stops the agent and releases its namespaces.</summary>
    public void End() => _shell.StandardInput.Close();

    public void Dispose()
    {
        End();
        if (!_shell.WaitForExit(s_patience))
        {
            _shell.Kill(entireProcessTree: true);
        }

        _shell.Dispose();
    }

    /// <summary>True if the path is in the agent's status folder, so reads of it go to the real agent.</summary>
    public static bool Owns(string path) => Path.GetDirectoryName(path) == StatusFolder;

    private void Toggle()
    {
        if (!_shell.HasExited)
        {
            _shell.StandardInput.WriteLine();
        }
    }

    /// <summary>False until the newest process has written its first status.</summary>
    private bool HasSettled() =>
        _startedAt is not { } started
        || Parse(Path.Combine(_folder, "run", "status.json"))?["startedAt"]?.GetValue<DateTimeOffset>().UtcDateTime >= started;

    private static JsonObject? Parse(string path)
    {
        try
        {
            return File.Exists(path) ? JsonNode.Parse(File.ReadAllText(path)) as JsonObject : null;
        }
        catch (Exception error) when (error is JsonException or IOException)
        {
            // The agent is replacing the file concurrently.
            return null;
        }
    }

    private static void Shift(JsonObject at, string name, TimeSpan ahead)
    {
        if (at[name] is { } time)
        {
            at[name] = time.GetValue<DateTimeOffset>() + ahead;
        }
    }
}
