using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Redaction;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Diagnosis;

/// <summary>What somebody runs when pods cannot talk, on a cluster where Cilium's agent of one node has just died.</summary>
public sealed class TroubleTests
{
    private const string Logs = "/var/log/pods/kube-system_cilium-reh34_rehearsed/cilium-agent";

    /// <summary>Of a pod, which nobody knows beforehand.</summary>
    private const string PodSecret = "Zx9-hunter22";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_cause_is_named_refused_packets_are_told_and_the_bundle_keeps_all_secrets()
    {
        Fault[] faults =
        [
            Log(
                "1.log",
                $"level=info msg=\"rpc https://user:{PodSecret}@rpc.example\" password={PodSecret}\n"
                    + $"level=info msg=\"GET https://rpc.example/{PodSecret}/?auth={PodSecret}\"\n"
                    + "level=fatal msg=\"Failed to compile XDP program\" error=\"attaching XDP program: device or resource busy\""
            ),
        ];
        await using var lab = await Lab.StartAsync(1, 1, faults, Cancel);
        await PlantedFiles.PlantAsync(lab, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);

        var doctor = await RunAsync(lab, "doctor", "network", "--brief");
        Assert.Equal(4, doctor.ExitCode);
        Assert.Contains("FAIL cilium.xdp.slot", doctor.Out, StringComparison.Ordinal);
        // Once a minute somebody tries a port that is closed.
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        var flows = await RunAsync(lab, "flows", "-o", "json");
        Assert.True(flows.ExitCode == 0, flows.Error);
        var row = JsonElement.Parse(flows.Out).GetProperty("wouldDrop")[0];
        Assert.Equal(("w1", "8899/TCP"), (row.GetProperty("to").GetString(), row.GetProperty("port").GetString()));

        var support = await RunAsync(lab, "support", "--to", "bundle.tar.gz");
        Assert.True(support.ExitCode == 0, support.Error);
        var bundle = Path.Combine(lab.Folder, "bundle.tar.gz");
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(bundle));
        var files = await UnpackAsync(bundle);
        Assert.Contains(files, file =>
            file.Name.EndsWith($"/w1{Logs}/1.log", StringComparison.Ordinal) && file.Text.Contains("XDP program")
        );
        Assert.Contains(files, file =>
            file.Name.EndsWith("/cilium-config.json", StringComparison.Ordinal) && file.Text.Contains("policy-audit-mode")
        );
        Assert.Contains(files, file => file.Name.EndsWith("/MISSING.txt", StringComparison.Ordinal));
        var secrets = KnownSecrets.Collect(await File.ReadAllTextAsync(Path.Combine(lab.Folder, "secrets.yaml"), Cancel));
        Assert.NotEmpty(secrets);
        Assert.All(files, file =>
        {
            Assert.DoesNotContain("LEAK", file.Text, StringComparison.Ordinal);
            Assert.DoesNotContain(PodSecret, file.Text, StringComparison.Ordinal);
            Assert.DoesNotContain(secrets, secret => file.Text.Contains(secret, StringComparison.Ordinal));
        });

        var again = await RunAsync(lab, "support", "--to", "bundle.tar.gz");
        Assert.Equal(1, again.ExitCode);
    }

    [Fact]
    [Trait("Needs", "procps")]
    public async Task Hubbles_pages_are_open_on_loopback_until_somebody_stops_the_command()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Contains("a simulated cluster has no Hubble UI", (await RunAsync(lab, "hubble", "ui")).Error, StringComparison.Ordinal);
        // The rehearsed API forwards no ports: the program only shows what it is asked for.
        var kubectl = Executables.Write(
            Path.Combine(lab.Folder, "kubectl"),
            "#!/bin/sh\necho \"$@\" >asked\necho 'Forwarding from 127.0.0.1:12345 -> 8081'\nexec sleep 600\n"
        );
        var start = new SlipwayProcess.Start
        {
            Folder = lab.Folder,
            Variables = new Dictionary<string, string> { ["SLIPWAY_KUBECTL"] = kubectl },
        };
        using var ui = SlipwayProcess.Launch(start, "hubble", "ui", "--port", "12345");
        var errors = ui.StandardError.ReadToEndAsync(Cancel);

        Assert.Equal("http://127.0.0.1:12345", await ui.StandardOutput.ReadLineAsync(Cancel));
        var asked = await File.ReadAllTextAsync(Path.Combine(lab.Folder, "asked"), Cancel);
        Assert.Contains("port-forward --address 127.0.0.1 service/hubble-ui 12345:80", asked, StringComparison.Ordinal);
        Assert.Null(CheckedCommands.FindRefusal(["kubectl", asked.TrimEnd()]));
        ui.Signal(PosixSignal.SIGINT);
        await ui.WaitForExitAsync(Cancel);
        Assert.Equal(130, ui.ExitCode);
        Assert.Empty(Directory.GetFiles(Path.Combine(lab.Folder, ".slipway", "rehearsal"), "kubeconfig-ui*"));
        Assert.DoesNotContain("   at ", await errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_Hubble_UI_that_keeps_refusing_connections_is_reported_once()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);

        // The first call forwards the port, and the last one presses Ctrl-C. With a pause of two seconds after each, the 32 calls between
        // them fail for more than a minute.
        const string Script = """
            #!/bin/sh
            echo >>calls
            case $(($(wc -l <calls))) in
              1) echo 'Forwarding from 127.0.0.1:12345 -> 8081' ;;
              34) kill -INT $PPID; exec sleep 600 ;;
              *) echo 'Forwarding from 127.0.0.1:12345 -> 8081'; echo 'connect: connection refused' >&2; exit 1 ;;
            esac

            """;
        var kubectl = Executables.Write(Path.Combine(lab.Folder, "kubectl"), Script);
        var start = new SlipwayProcess.Start
        {
            Folder = lab.Folder,
            Variables = new Dictionary<string, string> { ["SLIPWAY_KUBECTL"] = kubectl },
        };

        var ui = await SlipwayProcess.RunAsync(start, "hubble", "ui", "--port", "12345");

        Assert.Equal(130, ui.ExitCode);
        Assert.Single(ui.Error.Split('\n'), line => line.Contains("connection refused", StringComparison.Ordinal));
    }

    private static Fault Log(string name, string text) =>
        new()
        {
            Kind = FaultKind.File,
            Node = "w1",
            Path = $"{Logs}/{name}",
            Content = text,
        };

    private static Task<SlipwayProcess> RunAsync(Lab lab, params string[] args) => lab.SlipwayAsync(args);

    private static async Task<IReadOnlyList<(string Name, string Text)>> UnpackAsync(string path)
    {
        var files = new List<(string, string)>();
        await using var file = File.OpenRead(path);
        await using var zip = new GZipStream(file, CompressionMode.Decompress);
        await using var tar = new TarReader(zip);
        while (await tar.GetNextEntryAsync(copyData: true, Cancel) is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream ?? Stream.Null);
            files.Add((entry.Name, await reader.ReadToEndAsync(Cancel)));
        }

        return files;
    }
}
