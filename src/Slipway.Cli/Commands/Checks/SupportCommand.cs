using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Support;
using Slipway.Core.Support.Effects;
using Slipway.Core.Troubles.Effects;
using Slipway.MachineConfig;

namespace Slipway.Cli.Commands.Checks;

internal sealed class SupportCommand : SlipwayCommand
{
    private const int Runs = 5;

    private readonly Option<string?> _file = new("--to")
    {
        Description = "output file (default slipway-support-CLUSTER-TIME.tar.gz)",
        HelpName = "file.tar.gz",
    };

    private readonly NodesOption _nodes = new("files, agent and logs of these nodes only (default: all)");

    public SupportCommand()
        : base("support", "Collect logs, status, policies and events of a cluster for somebody who helps; keys and tokens are masked")
    {
        AddOptions(_file, _nodes);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway support -f cluster.yaml", "writes one file, mode 0600; MISSING.txt in it lists what could not be had"),
        new("slipway support --node worker1 --to worker1.tar.gz", "when the trouble is on one node"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var session = ClusterSession.Open(context, input);
        var nodes = _nodes.Select(context, session.Spec);
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        context.Output.Note($"asking {nodes.Count} nodes and Kubernetes ...");
        List<SupportItem> items =
        [
            SupportText.Prepare("version.txt", $"slipway {BuildInfo.Version}\n"),
            SupportText.Prepare("cluster.yaml", OperatorFiles.CleanSpec(input.Text)),
            .. Journals(session.Folder),
        ];
        var report = await new NetworkExaminer(session.Fleet, cluster).ExamineAsync(session.Desired, nodes, cancellationToken);
        items.Add(SupportText.Prepare("doctor.json", Json.Document("DoctorReport", report).ToJsonString(Json.Pretty)));
        items.AddRange(await new SupportSource(session.Fleet, cluster).GatherAsync(nodes, cancellationToken));
        if (SimulationWatch.IsSimulated)
        {
            items.Insert(0, SupportText.Prepare("SIMULATED.txt", $"{SimulationMark.Text}\n"));
        }

        var now = session.Time.GetUtcNow();
        var name = string.Create(CultureInfo.InvariantCulture, $"slipway-support-{session.Spec.Name}-{now:yyyyMMdd'T'HHmmss'Z'}");
        var path = context.FullPath(context.Get(_file) ?? $"{name}.tar.gz");
        var redactor = context.Output.Redactor;
        // A config names this namespace in a place where others may have secrets.
        redactor.Register(HiddenTexts(session, input.Text).Where(text => text.Reveal() != CiliumPlanner.ReleaseNamespace));
        // One by one in their place: the texts are large, and nobody needs them twice.
        for (var i = 0; i < items.Count; i++)
        {
            items[i] = new SupportItem(
                items[i].Path,
                items[i].Text is { } text ? redactor.Redact(text) : null,
                items[i].Problem is { } problem ? redactor.Redact(SecretPatterns.Mask(problem)) : null
            );
        }

        var size = SupportBundle.Write(path, name, items, now);
        if (GitIgnore.IsMissing(path))
        {
            GitIgnore.TryAdd(path);
        }

        var missing = items.Where(item => item.Problem is not null).ToList();
        context.Output.Write(
            "SupportBundle",
            new Bundle(path, size, items.Count - missing.Count, [.. missing.Select(item => new MissingPart(item.Path, item.Problem!))]),
            console =>
            {
                console.Line($"{path}: {items.Count(item => item.Text is not null)} files, {size / 1024.0:N0} KiB, mode 0600");
                console.Line($"keys and tokens are masked; it has names, addresses and policies of the cluster");
            }
        );
        if (missing.Count > 0)
        {
            context.Output.Warn($"{missing.Count} files are missing or cut; MISSING.txt in the bundle says why");
        }

        return ExitCodes.Ok;
    }

    /// <summary>Secrets from the configs and the spec, to be masked wherever a node or a pod repeats them.</summary>
    private static IEnumerable<Sensitive> HiddenTexts(ClusterSession session, string spec) =>
        session
            .Desired.Configs.Values.Select(config => config.Reveal())
            .SelectMany(config => OperatorFiles.FindHidden(config, ConfigRedactor.Redact(config)))
            .Concat(new SpecSecrets(spec).Hidden);

    private static IEnumerable<SupportItem> Journals(StateFolder folder)
    {
        var runs = Directory.Exists(folder.Runs) ? Directory.GetDirectories(folder.Runs).Order(StringComparer.Ordinal).TakeLast(Runs) : [];
        foreach (var file in runs.SelectMany(run => (string[])[Path.Combine(run, FileJournal.FileName), Path.Combine(run, "plan.json")]))
        {
            var name = $"runs/{Path.GetRelativePath(folder.Runs, file)}";
            if (File.Exists(file))
            {
                yield return Read(name, file);
            }
        }
    }

    private static SupportItem Read(string name, string file)
    {
        try
        {
            return SupportText.Prepare(name, RegularFile.ReadText(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException or SlipwayException)
        {
            return new SupportItem(name, null, error.Message);
        }
    }

    internal sealed record Bundle(string File, long Bytes, int Complete, IReadOnlyList<MissingPart> Missing);

    internal sealed record MissingPart(string File, string Reason);
}
