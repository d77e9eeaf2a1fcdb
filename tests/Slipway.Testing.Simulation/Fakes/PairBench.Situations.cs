using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;

namespace Slipway.Testing.Simulation.Fakes;

// Named situations for table-driven tests, and a run context for the classes that wire themselves.
internal sealed partial class PairBench
{
    private const string TermMap = "main-holder";

    private readonly Dictionary<string, Manifest> _editedSets = [];
    private ScratchFolder? _folder;
    private string? _terminatingPod;
    private string? _podWithStakedKey;
    private string? _deletedNode;
    private string? _poweredOffNode;
    private string? _immutableMap;
    private bool _hasVoteHistory = true;
    private bool _reportsBlockTime;
    private bool _reportsShreds = true;
    private long _lastFinalSlot = long.MaxValue;

    /// <summary>Each step that ran in a pod, each deletion and each write of the term, in order.</summary>
    public List<string> Changes { get; } = [];

    public string ChangeLog => string.Join(", ", Changes);

    public OperationRunner Runner => field ??= CreateRunner();

    public RunContext Context =>
        field ??= new()
        {
            Desired = Runner.Desired,
            Ports = Runner.Ports,
            Options = Runner.Options,
            Folder = Runner.Folder,
            Journal = Journal,
            UnlockedName = "test",
        };

    /// <summary>Creates a pair whose holder is w1 in term 1, and then calls <see cref="Arrange"/>.</summary>
    public static PairBench Create(string situation)
    {
        var bench = new PairBench { _reportsBlockTime = true };
        bench.Arrange($"term 1, {situation}");
        return bench;
    }

    /// <summary>Returns a copy of a pod or StatefulSet that starts with the staked key, whatever its record says.</summary>
    public static JsonObject WithStakedKey(JsonObject original) =>
        JsonNode.Parse(original.ToJsonString().Replace("@IDENTITY@", HolderScripts.StakedKey, StringComparison.Ordinal))!.AsObject();

    /// <param name="situation">Comma-separated facts, such as "w1 Frozen, w2 records spare 5, term 5".</param>
    public void Arrange(string situation)
    {
        lock (_pods)
        {
            foreach (var fact in situation.Split(", ", StringSplitOptions.RemoveEmptyEntries))
            {
                ArrangeFact(fact.Split(' '));
            }
        }
    }

    public Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), _time, TestContext.Current.CancellationToken);

    public Task<PairObservation> ObserveAsync() => PairAccess.For(Context).ObserveAsync(Validator, TestContext.Current.CancellationToken);

    private void ArrangeFact(string[] words)
    {
        switch (words)
        {
            case ["term", var term]:
                _maps[TermMap] = ValidatorObjects.Term("main", Validator.Namespace, long.Parse(term, CultureInfo.InvariantCulture)).Content;
                break;
            case ["immutable", var map]:
                _immutableMap = map == "term" ? TermMap : "main-switches";
                break;
            case ["paused"]:
                _maps[DaemonRecords.Id.Name] = new()
                {
                    ["data"] = new JsonObject { ["record.json"] = """{"pause": {"reason": "test"}}""" },
                };
                break;
            case ["votes", "elsewhere"]:
                VotesElsewhere = true;
                break;
            case ["no", "finality"]:
                _lastFinalSlot = Slot;
                break;
            case ["no", "vote", "history"]:
                _hasVoteHistory = false;
                break;
            case ["new", "identity"]:
                AccountIdentity = SimulatedValidatorState.Key("new");
                SecretKey = AccountIdentity;
                break;
            case ["only", "getHealth"]:
                _reportsBlockTime = false;
                _reportsShreds = false;
                break;
            case ["exec", "fails"]:
                ExecFails = true;
                break;
            case ["kubelet", "hangs"]:
                KubeletHangs = true;
                break;
            case ["old", "manifest"]:
                HasOldManifest = true;
                break;
            case ["w2", "stalls"]:
                Stall = (Slot, long.MaxValue);
                break;
            case [var node, "unreachable"]:
                DeadNode = node;
                break;
            case [var node, "off"]:
                _poweredOffNode = node;
                Arrange($"{node} unreachable, {node} Mute");
                break;
            case [var node, "terminating"]:
                _terminatingPod = node;
                break;
            case [var node, "unregistered"]:
                _deletedNode = node;
                break;
            case [var node, "ignores", "records"]:
                _podWithStakedKey = node;
                break;
            case [var node, "stopped"]:
                var set = Sets.First(one => one.Id.Name == node).Content.DeepClone().AsObject();
                set["spec"]!["replicas"] = 0;
                set["metadata"]!["annotations"] = new JsonObject { [StopMarks.Annotation] = StopMarks.Stopped };
                _editedSets[node] = Manifest.Read(set);
                break;
            case [var node, "records", .. var record]:
                RunStep(node, "record", string.Join(' ', record));
                break;
            case [var node, "released"]:
                RunStep(node, "release", "released 1 x");
                break;
            case [var node, "recovers"]:
                Clients.Cure(node, ~ClientFaults.None);
                break;
            default:
                Clients.Inflict(words[0], Enum.Parse<ClientFaults>(words[1]));
                break;
        }
    }

    private void RunStep(string node, string step, string record)
    {
        var current = Clients.ReadRecord(HolderScripts.KeyOf(node, Account)) ?? HolderScripts.NoRecord;
        Assert.Equal(0, Clients.Step(node, [step, "", "", "", _heldKey, current, record], "", _heldKey).ExitCode);
    }

    private JsonObject Apply(Manifest map)
    {
        ThrowIfImmutable(map.Id);
        if (map.Id.Name == TermMap)
        {
            Changes.Add("term");
        }

        _maps[map.Id.Name] = map.Content;
        return map.Content;
    }

    private JsonObject Patch(ManifestId id)
    {
        ThrowIfImmutable(id);
        return id.Kind == "Pod" ? Pod(id.Name[..2]) : _maps[id.Name];
    }

    private void ThrowIfImmutable(ManifestId id)
    {
        if (id.Name == _immutableMap)
        {
            throw new SlipwayException(FailureReason.Kubernetes, $"{id.Name} is immutable") { Kind = ApiFault.Refused };
        }
    }

    private OperationRunner CreateRunner()
    {
        _folder = new();
        var ports = new RunPorts
        {
            Fleet = Stub.Create<ITalosFleet>((_, args) => CreateMachine((NodeSpec)args[0]!)),
            Clusters = Stub.Create<IClusterConnector>(CreateCluster),
            Helm = null!,
            Reporter = new RecordingReporter { OnEvent = Hear },
            Time = _time,
        };
        var options = new RunOptions { Drain = new() { RestartWindow = new() { Timeout = TimeSpan.FromSeconds(40) } } };
        return new(Sample.Desired() with { Spec = s_spec }, ports, options, new(_folder.Path), new YesApprover());
    }

    private ITalosNode CreateMachine(NodeSpec node)
    {
        var seen = Sample.Maintenance(node) with { Mode = node.Name == _poweredOffNode ? NodeMode.Unreachable : NodeMode.Configured };
        return Stub.Create<ITalosNode>(
            (method, _) =>
                method.Name == nameof(ITalosNode.ObserveAsync)
                    ? Task.FromResult(seen)
                    : throw new SlipwayException(FailureReason.Unreachable, "the disk cannot be read")
        );
    }
}
