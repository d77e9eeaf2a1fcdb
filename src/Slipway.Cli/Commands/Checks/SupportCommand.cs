using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Output;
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
    private const int MaxRuns = 5;

    private readonly Option<string?> _file = new("--to")
    {
        Description = "output file (default slipway-support-CLUSTER-TIME.tar.gz)",
        HelpName = "file.tar.gz",
    };

    private readonly NodesOption _nodes = new("collect files, agent status and logs from these nodes only (default: all)");

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public SupportCommand()
        : base("support", "Write a support bundle with logs, status, network policies and events. Keys and tokens are masked")
    {
        AddOptions([_file, _nodes, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway support -f cluster.yaml", "write the bundle (mode 0600); its MISSING.txt lists what could not be collected"),
        new("slipway support --node worker1 --to worker1.tar.gz", "collect from one node only"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await _talosconfig.OpenSessionAsync(context, context.Get(_nodes), cancellationToken);
        var nodes = _nodes.Select(context, session.Spec);
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        context.Output.Note($"collecting from {nodes.Count} nodes and Kubernetes ...");
        List<SupportItem> items =
        [
            SupportText.Prepare("version.txt", $"slipway {BuildInfo.Version}\n"),
            SupportText.Prepare("cluster.yaml", OperatorFiles.CleanSpec(session.Desired.Text?.Reveal() ?? "")),
            .. ReadJournals(session.Folder),
        ];
        var report = await new NetworkExaminer(session.Fleet, cluster).ExamineAsync(session.Desired, nodes, cancellationToken);
        items.Add(SupportText.Prepare("doctor.json", Json.Document("DoctorReport", report).ToJsonString(Json.Pretty)));
        var source = new SupportSource(session.Fleet, cluster) { SecretPlaces = session.Desired.SecretPlaces };
        items.AddRange(await source.GatherAsync(nodes, cancellationToken));
        if (SimulationWatch.IsSimulated)
        {
            items.Insert(0, SupportText.Prepare("SIMULATED.txt", $"{SimulationMark.Text}\n"));
        }

        var now = session.Time.GetUtcNow();
        var name = string.Create(CultureInfo.InvariantCulture, $"slipway-support-{session.Spec.Name}-{now:yyyyMMdd'T'HHmmss'Z'}");
        var path = context.FullPath(context.Get(_file) ?? $"{name}.tar.gz");
        Redact(items, context.Output.Redactor, await SupportSecrets.FindAsync(session.Desired, cluster, cancellationToken));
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
                console.Line($"keys and tokens are masked; names, addresses and network policies are not");
            }
        );
        if (missing.Count > 0)
        {
            context.Output.Warn($"{missing.Count} files are missing or truncated; MISSING.txt in the bundle says why");
        }

        return ExitCodes.Ok;
    }

    /// <summary>
    /// Masks the secrets in all items. Replaces the items in place, so that the large texts are not held in memory twice.
    /// </summary>
    private static void Redact(List<SupportItem> items, Redactor redactor, IEnumerable<Sensitive> secrets)
    {
        redactor.Register(secrets);
        for (var i = 0; i < items.Count; i++)
        {
            // SupportText.Prepare has already masked the secret patterns in the item's text, but not in its error message.
            var (path, text, problem) = items[i];
            var maskedText = text is null ? null : redactor.Redact(text);
            var maskedProblem = problem is null ? null : redactor.Redact(SecretPatterns.Mask(problem));
            items[i] = new SupportItem(path, maskedText, maskedProblem);
        }
    }

    private static IEnumerable<SupportItem> ReadJournals(StateFolder folder)
    {
        var runs = Directory.Exists(folder.Runs)
            ? Directory.GetDirectories(folder.Runs).Order(StringComparer.Ordinal).TakeLast(MaxRuns)
            : [];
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
