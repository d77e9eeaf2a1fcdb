using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.FaultInjection.Simulation;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Pki;

namespace Slipway.FaultInjection;

/// <summary>One command line, and what befalls it.</summary>
internal sealed record Call(EditableSpec Spec, IReadOnlyList<string> Words)
{
    /// <summary>Happens while the operator reads the plan, before the answer "yes".</summary>
    public Action? Meanwhile { get; init; }

    /// <summary>The process is killed at this line of its journal: each effect has one before it and one after. Null for never.</summary>
    public int? KilledAt { get; init; }

    /// <summary>True to run in a second checkout, which has the same secrets and its own state directory.</summary>
    public bool IsColleagues { get; init; }
}

/// <param name="Spec">As the command left the file.</param>
/// <param name="Undoable">The name of its run, if 'slipway rollback' offers it.</param>
internal sealed record Outcome(int ExitCode, bool WasKilled, int Effects, string Output, EditableSpec Spec, string? Undoable)
{
    /// <summary>The results and the failure that the command printed, as values.</summary>
    public IReadOnlyList<object?> Results { get; init; } = [];
}

/// <summary>The operator's folder, in which Slipway's own commands run in this process. Only the ports are replaced.</summary>
internal sealed class Workstation : IDisposable
{
    private const int MostSessions = 1000;

    // Each line of a journal is flushed, which costs nothing in memory.
    private readonly string _folder = Path.Combine(
        Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(),
        $"slipway.faultinjection-{Guid.NewGuid():N}"
    );

    private readonly string _secrets;

    private readonly Dictionary<string, SpecResult> _specs = [];

    private readonly Dictionary<string, ClusterSession> _sessions = [];

    private Dictionary<string, string> _stateBackup = [];

    public Workstation()
    {
        using var random = System.Security.Cryptography.RandomNumberGenerator.Create();
        _secrets = SecretsYaml.Write(
            SecretsFactory.Create(new ReleaseVersion(1, 13, 0), SteppedClock.Start, random, SecretsOptions.ThrowAway)
        );
    }

    /// <summary>Prints all that the commands print; null for nothing.</summary>
    public TextWriter? Screen { get; init; }

    public bool HasSecrets => File.Exists(SecretsPath);

    private string SecretsPath => Path.Combine(_folder, "secrets.yaml");

    private string StatePath => Path.Combine(_folder, ".slipway");

    public void Clear()
    {
        Dispose();
        RestoreSecrets();
    }

    public void LoseSecrets() => File.Delete(SecretsPath);

    public void RestoreSecrets() => Core.Files.PrivateFiles.Write(SecretsPath, _secrets);

    public void BackUpState() =>
        _stateBackup = Directory.GetFiles(StatePath, "*", SearchOption.AllDirectories).ToDictionary(path => path, File.ReadAllText);

    public void LoseState() => Directory.Delete(StatePath, recursive: true);

    public void RestoreState()
    {
        LoseState();
        foreach (var (path, text) in _stateBackup)
        {
            Core.Files.PrivateFiles.Write(path, text);
        }
    }

    public void Write(string name, string text) => File.WriteAllText(Path.Combine(_folder, name), text);

    public void ForgetUpgrades() => File.Delete(Path.Combine(_folder, ".slipway", "lab", "upgrades.json"));

    public async Task<Outcome> RunAsync(Call call, Site site, InvariantChecker checker, ScenarioLog story)
    {
        var folder = call.IsColleagues ? PrepareSecondCheckout() : _folder;
        var (file, text) = (Path.Combine(folder, "cluster.yaml"), call.Spec.Text);
        File.WriteAllText(file, text);
        using var killed = new CancellationTokenSource();
        using var output = new StringWriter();
        using var input = new Approver(call.Meanwhile);
        var lines = new JournalLines(call.KilledAt, killed);
        string? run = null;
        var results = new List<object?>();
        var environment = new CliEnvironment
        {
            In = input,
            Out = output,
            Error = output,
            CanAsk = true,
            Size = (1000, 24),
            Variable = _ => null,
            WorkingFolder = folder,
            Time = site.Clock,
            Printed = results.Add,
            Journal = journal =>
            {
                checker.Approve(run = journal.Folder);
                return new WatchedJournal(journal, lines, checker);
            },
            Sessions = spec =>
            {
                var kubernetes = new KubernetesPort(site, checker, killed.Token);
                var session = Load(spec);
                return session with
                {
                    Time = site.Clock,
                    Fleet = new Fleet(site, checker, session.Desired.TalosCa, killed.Token),
                    Clusters = kubernetes,
                    Helm = kubernetes,
                    Factory = null,
                };
            },
        };
        var command = new CliApplication(environment).RunAsync(
            [.. call.Words, "--progress", Screen is null ? "none" : "plain"],
            killed.Token
        );
        var ends = await site.Clock.TryFinishAsync(command);
        var printed = output.ToString().Replace(_folder, ".", StringComparison.Ordinal);
        Screen?.WriteLine($"$ slipway {string.Join(' ', call.Words)}\n{printed}");
        if (!ends || printed.Contains("error: unexpected:", StringComparison.Ordinal))
        {
            story.Fault(ends ? "the command crashed" : "the command never ends");
        }

        var after = File.ReadAllText(file);
        return new Outcome(
            ends ? await command : ExitCodes.Failure,
            killed.IsCancellationRequested,
            lines.Count / 2,
            printed,
            after == text ? call.Spec : call.Spec.WithEdits(SpecReader.Read("cluster.yaml", after).Spec!),
            run is not null && Rollback.IsOffered(run) ? Path.GetFileName(run) : null
        )
        {
            Results = results,
        };
    }

    /// <summary>The daemon on another machine, with the same secrets.</summary>
    public OperationRunner OpenDaemon(EditableSpec spec, Site site, InvariantChecker checker, CancellationToken killed)
    {
        var session = Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = spec.Text,
                Folder = _folder,
                StateFolder = Path.Combine(_folder, ".slipway"),
            }
        );
        var kubernetes = new KubernetesPort(site, checker, killed);
        var ports = new RunPorts
        {
            Fleet = new Fleet(site, checker, session.Desired.TalosCa, killed),
            Clusters = kubernetes,
            Helm = kubernetes,
            Reporter = new CompositeReporter(),
            Time = site.Clock,
        };
        return new OperationRunner(session.Desired, ports, session.Options, new(Path.Combine(_folder, "daemon")), new YesApprover())
        {
            Journal = journal =>
            {
                checker.Approve(journal.Folder);
                return new WatchedJournal(journal, lines: null, checker);
            },
        };
    }

    public void Dispose()
    {
        if (Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    private string PrepareSecondCheckout()
    {
        var folder = Path.Combine(_folder, "colleague");
        Core.Files.PrivateFiles.Write(Path.Combine(folder, "secrets.yaml"), _secrets);
        return folder;
    }

    /// <summary>Rendering is slow, and seeds share most specs. Fingerprints are in no config, so they are put in afterwards.</summary>
    private ClusterSession Load(SpecInput input)
    {
        if (_sessions.Count > MostSessions)
        {
            _specs.Clear();
            _sessions.Clear();
        }

        var read = _specs.GetValueOrDefault(input.Text) ?? (_specs[input.Text] = SpecReader.Read(input.File, input.Text));
        var placed = read.Spec is null ? null : input.Place(read.Spec);
        var nodes = placed?.Nodes ?? [];
        var machines = string.Join(' ', nodes.Select(node => (node.Name, node.Address, node.Identity, node.Install.Serial)));
        var endpoints = $"{placed?.Endpoint} {string.Join(' ', placed?.PreviousEndpoints ?? [])}";
        var key = $"{input.Folder} {input.Text} {endpoints} {machines} {(HasSecrets ? File.ReadAllText(SecretsPath) : "")}";
        if (!_sessions.TryGetValue(key, out var session))
        {
            session = ClusterSession.Load(input with { Read = read, Time = new SteppedClock(), NewSecrets = SecretsOptions.ThrowAway });
            _sessions[key] = session;
        }

        var spec = ResetRecord.WithoutStale(session.Spec with { Nodes = nodes }, new ResetFile(session.Folder).Read());
        return session with { Desired = session.Desired with { Spec = spec } };
    }

    private sealed class Approver(Action? meanwhile) : TextReader
    {
        private Action? _meanwhile = meanwhile;

        public override string ReadLine()
        {
            _meanwhile?.Invoke();
            _meanwhile = null;
            return "yes";
        }
    }

    private sealed class JournalLines(int? killedAt, CancellationTokenSource killed)
    {
        public int Count { get; private set; }

        public bool IsAlive => !killed.IsCancellationRequested;

        public void Next()
        {
            if (++Count == killedAt)
            {
                killed.Cancel();
            }

            killed.Token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>After the kill it writes nothing, as the ports send nothing: the command unwinds without a trace.</summary>
    /// <param name="lines">Null for the daemon, whose process is not killed at a line.</param>
    private sealed class WatchedJournal(IJournal file, JournalLines? lines, InvariantChecker checker) : IJournal
    {
        public string Folder => file.Folder;

        public EffectId Intend(string phase, string target, string summary)
        {
            var effect = lines?.IsAlive != false ? file.Intend(phase, target, summary) : default;
            lines?.Next();
            return effect;
        }

        public void Done(EffectId effect)
        {
            lines?.Next();
            file.Done(effect);
        }

        public void Failed(EffectId effect, string reason) => IfAlive(() => file.Failed(effect, reason));

        public void Note(string kind, object payload)
        {
            if (payload is ActionStarted started)
            {
                checker.JudgeAction(started.Action);
            }

            IfAlive(() => file.Note(kind, payload));
        }

        public void Keep(string name, string content) => IfAlive(() => file.Keep(name, content));

        private void IfAlive(Action write)
        {
            if (lines?.IsAlive != false)
            {
                write();
            }
        }
    }
}
