using System.Diagnostics;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Operations.Validators.Maintenance;

/// <summary>These tests cover the work pod, and run the script of 'validator empty' in a real shell.</summary>
public sealed class DiskWorkTests : IDisposable
{
    private const string RecordFile = "ledger/slipway-holder-k";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("holder 7 x", "released 7 emptied")]
    [InlineData("released 7 emptied", "released 7 emptied")]
    [InlineData("released 7 x", "spare 0 emptied")]
    [InlineData("spare 7 x", "spare 7 x")]
    public async Task Emptying_deletes_the_data_and_keeps_keys_and_vote_history(string before, string after)
    {
        string[] kept =
        [
            RecordFile,
            $"{RecordFile}-unstaked.json",
            "ledger/vote_history-S.bin",
            "ledger/tower-1_9-S.bin.released",
            "ledger/geyser/plugin.so",
            "other/file",
        ];
        string[] data =
        [
            "ledger/rocksdb/1.sst",
            "ledger/.hidden",
            "ledger/-rf *",
            "ledger/gey",
            "ledger/tower-1_9-U.bin",
            "ledger/a b/run/1",
        ];
        Array.ForEach([.. kept, .. data], file => Write(file, before));
        Directory.CreateSymbolicLink(At("ledger/link"), At("other"));

        Assert.Equal(0, await EmptyAsync("solana-keygen() { echo U; }"));

        Assert.Equal(kept.Select(At).ToHashSet(), Directory.GetFiles(_folder.FullName, "*", SearchOption.AllDirectories).ToHashSet());
        Assert.Equal(after, File.ReadLines(At(RecordFile)).First());
    }

    [Theory]
    [InlineData("rm() { kill -KILL $$; }", 137)]
    [InlineData("rm() { return 1; }", 1)]
    [InlineData("ln -s /dev/full \"$2/slipway-holder-k.new\"", 0)]
    public async Task A_holder_lets_go_before_it_loses_a_file_and_also_on_a_full_disk(string fault, int exitCode)
    {
        Write(RecordFile, "holder 7 12345678");
        Write("ledger/genesis.bin", "");

        Assert.Equal(exitCode, await EmptyAsync(fault));

        Assert.True(HolderRecord.Parse(File.ReadLines(At(RecordFile)).First())!.IsEmptiedHolder);
    }

    [Theory]
    [InlineData("-l /data/l/./x/ --accounts=/data/a,/data/b --snapshots /data/l --log=-", "/data/l/x /data/a /data/b /data/l;")]
    [InlineData("--ledger=/data/l --identity /data/l//id.json --authorized-voter /keys/v.json", "/data/l;/data/l/id.json")]
    [InlineData("--ledger=/data/l --accounts=/data/l/../..", null)]
    [InlineData("--ledger=/data/l/$(NAME)", null)]
    [InlineData("--ledger=/data/", null)]
    [InlineData("--accounts=/data/a", null)]
    public void The_folders_are_those_of_the_pod(string arguments, string? expected)
    {
        var found = DataFolders.Find(With("args", PolicyJson.Texts(arguments.Split(' '))));

        Assert.Equal(expected, found is null ? null : $"{string.Join(' ', found.Emptied)};{string.Join(' ', found.Kept)}");
    }

    [Theory]
    [InlineData("--use-snapshot-archives-at-startup=always", "it downloads a snapshot")]
    [InlineData("--use-snapshot-archives-at-startup never", "remove --use-snapshot-archives-at-startup from")]
    [InlineData("--no-genesis-fetch --no-snapshot-fetch", "remove --no-genesis-fetch and --no-snapshot-fetch from")]
    public void The_plan_names_arguments_that_need_the_deleted_data(string arguments, string expected) =>
        Assert.Contains(
            expected,
            DiskWork.DescribeNextStart(With("args", PolicyJson.Texts(arguments.Split(' ')))),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_work_pod_has_the_validators_limits_and_no_way_to_its_key()
    {
        var set = With("envFrom", JsonNode.Parse("""[{"secretRef": {"name": "main-keys"}}]""")!);

        var pod = WorkPod.Create(set, "w1", ["ls"]).Content;

        Assert.DoesNotContain("keys", pod.ToJsonString(), StringComparison.Ordinal);
        Assert.Null(pod.Field("metadata", "labels", ValidatorManifest.PairLabel));
        Assert.Equal("230Gi", pod.FieldItems("spec", "containers").Single().FieldText("resources", "limits", "memory"));
    }

    [Theory]
    [InlineData("released 7 x", "w1")]
    [InlineData("released 7 emptied", null)]
    public void The_vote_history_of_an_emptied_holder_is_not_used_again(string record, string? source)
    {
        var pair = new PairObservation("main", "validators", "vote", [Member("w1", record), Member("w2", "spare 7 x")]);

        Assert.Equal(source, Handover.Find(pair).Source?.Node);

        static PairMember Member(string node, string line) =>
            new(node, PairBench.Sets[0], null) { Identity = node, Record = HolderRecord.Parse(line) };
    }

    private static StatefulSetView With(string field, JsonNode value)
    {
        var set = Manifest.Read(PairBench.Sets[0].Content.DeepClone().AsObject());
        PodJson.FindContainer(new StatefulSetView(set).Template.Spec)![field] = value;
        return new(set);
    }

    private string At(string file) => Path.Combine(_folder.FullName, file);

    private void Write(string file, string line)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(file))!);
        File.WriteAllLines(At(file), [line]);
    }

    private async Task<int> EmptyAsync(string prelude)
    {
        var command = new DataFolders([At("ledger"), At("ledger/a b"), At("missing")], [At("ledger/geyser/config.json")]).CreateCommand(
            "k"
        );
        using var shell = Process.Start(
            new ProcessStartInfo(command[0], [command[1], $"{prelude}\n{command[2]}", .. command.Skip(3)])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        return shell.ExitCode;
    }
}
