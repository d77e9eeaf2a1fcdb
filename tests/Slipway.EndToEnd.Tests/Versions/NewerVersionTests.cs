using System.Text;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Versions;

/// <summary>The Talos minor that comes after the table's last.</summary>
public sealed class NewerVersionTests
{
    private static readonly KnownMinorVersion s_last = VersionTable.Known.Talos.Last;
    private static readonly ReleaseVersion s_next = new(s_last.Line.Major, s_last.Line.Minor + 1, 0);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_is_still_read_and_saved_and_is_upgraded_only_with_the_key()
    {
        var talos = s_last.Newest!;
        var kubernetes = VersionTable.Known.Kubernetes.Find(s_last.Kubernetes!.Last!)!.Newest!;
        await using var lab = await Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = 1, Talos = talos, Kubernetes = kubernetes },
            Cancel
        );
        await ExpectAsync(0, "up", "--yes");
        await lab.ChangeSpecAsync(spec => spec.Replace($"{talos}", $"{s_next}", StringComparison.Ordinal), Cancel);

        await ExpectAsync(0, "etcd", "snapshot", "etcd.db");
        await ExpectAsync(0, "kubeconfig", "kc");
        await ExpectAsync(0, "status");
        Assert.Matches($@"(?s)\nTalos +{talos} .*{s_next}.*\nKubernetes +v1.*\nCilium +v1", await ExpectAsync(0, "versions"));
        Assert.Contains("allowNewerVersions", await ExpectAsync(7, "up", "--yes", "--node", "w1"), StringComparison.Ordinal);
        Assert.Contains($"Talos {s_next.Line} is newer", await ExpectAsync(7, "reprovision", "w1", "--yes"), StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Reset));

        await lab.ChangeSpecAsync(spec => $"{spec}\nallowNewerVersions: true\n", Cancel);
        await ExpectAsync(0, "up", "--yes", "--node", "w1");

        Assert.Matches($@"\nTalos +{talos} .*\n {{12}}{s_next}\b", await ExpectAsync(0, "versions"));

        async Task<string> ExpectAsync(int exitCode, params string[] args)
        {
            var run = await lab.SlipwayAsync(args);
            Assert.True(run.ExitCode == exitCode, $"{args[0]} ended with {run.ExitCode}\n{run.Out}{run.Error}");
            return run.Out + run.Error;
        }
    }

    /// <summary>The programs are copied, and nothing in them changes but the text of the table.</summary>
    [Fact]
    public async Task A_row_in_the_table_is_all_that_a_minor_with_the_same_dialect_needs()
    {
        using var folder = new TemporaryFolder();
        Executables.Copy(AppContext.BaseDirectory, folder.At(""));
        var kubernetes = VersionTable.Known.Kubernetes.Last.Newest!;
        var row = $"{s_next.Line}  {s_next}  -  {s_last.Kubernetes!.First.Line}-{kubernetes.Line}  {s_last.Etcd}  {s_last.Linux}  made up";
        await AddRowAsync(folder.At(Path.GetFileName(typeof(VersionTable).Assembly.Location)), row);
        var start = new SlipwayProcess.Start { Program = folder.At("slipway-rehearsal"), Folder = folder.At("") };

        var help = await SlipwayProcess.RunAsync(start, "schema");
        var run = await SlipwayProcess.RunAsync(
            start,
            [
                .. $"rehearse --control-planes 1 --workers 0 --talos-version {s_next} --kubernetes-version {kubernetes}".Split(' '),
                "--secrets",
                SharedSecrets.File,
            ]
        );

        var first = VersionTable.Known.Talos.Lines[0].Line;
        Assert.Contains($"Talos version, from {first} to {s_next.Line}.", help.Out, StringComparison.Ordinal);
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.DoesNotContain("newer than", run.Out + run.Error, StringComparison.Ordinal);
    }

    /// <summary>The row takes the room of the comments, so that nothing else in the assembly moves.</summary>
    private static async Task AddRowAsync(string assembly, string row)
    {
        using var reader = new StreamReader(typeof(VersionTable).Assembly.GetManifestResourceStream("versions.txt")!);
        var table = Encoding.UTF8.GetBytes(await reader.ReadToEndAsync(Cancel));
        var rows = string.Join('\n', EmbeddedTable.Lines("versions.txt"));
        var changed = Encoding.UTF8.GetBytes(Regex.Replace(rows, @"(?m)^\[Kubernetes\]", $"{row}\n$0"));
        var bytes = await File.ReadAllBytesAsync(assembly, Cancel);
        var place = bytes.AsMemory(bytes.AsSpan().IndexOf(table), table.Length);
        place.Span.Fill((byte)'\n');
        changed.CopyTo(place);
        await File.WriteAllBytesAsync(assembly, bytes, Cancel);
    }
}
