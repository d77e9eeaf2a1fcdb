using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Core.Ports;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>Runs commands with a real spec and real secrets against fake nodes, and approves every plan.</summary>
internal sealed class CommandBench : IDisposable
{
    private const string Spec = """
        name: lab
        endpoint: https://127.0.0.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.1}
        network: {operatorCIDRs: [192.0.2.0/24]}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 127.0.0.11, role: controlplane, install: {serial: Scp1}}
          - {name: w1, address: 127.0.0.21, role: worker, profile: agave, install: {serial: Sw1}, disks: {ledger: {serial: L1}}}
        """;

    private readonly StringWriter _printed = new();
    private readonly GlobalSettings _settings = new() { Yes = true };
    private readonly CliEnvironment _environment;

    /// <param name="keys">Further top-level keys of the spec.</param>
    public CommandBench(string keys = "")
    {
        Folder = new CommandFolder($"{Spec}\n{keys}\n");
        _environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = _printed,
            Error = _printed,
            Variable = name => Variables.GetValueOrDefault(name),
            WorkingFolder = Folder.Path,
            Time = Folder.Time,
            Sessions = Load,
        };
        Output = new CliOutput(_environment, _settings, new Redactor());
    }

    public CommandFolder Folder { get; }

    public FakeCluster Fake { get; } = new(controlPlanes: 1, workers: 1);

    /// <summary>Replaces the Kubernetes API of <see cref="Fake"/>.</summary>
    public ICluster? Kubernetes { get; set; }

    /// <summary>Replaces the helm of <see cref="Fake"/>.</summary>
    public IHelm? Helm { get; set; }

    public Dictionary<string, string> Variables { get; } = [];

    public CliOutput Output { get; }

    /// <summary>Standard output and standard error.</summary>
    public string Printed => _printed.ToString();

    /// <summary>The first session that a command opened.</summary>
    public ClusterSession? Session { get; private set; }

    public CommandContext CreateContext(string line) => new(CommandTree.Build(null).Parse(line), _settings, Output, _environment);

    public Task<int> RunAsync(string line)
    {
        var context = CreateContext(line);
        Assert.Empty(context.Parsed.Errors);
        return ((SlipwayCommand)context.Parsed.CommandResult.Command).ExecuteAsync(context, TestContext.Current.CancellationToken);
    }

    public void Dispose()
    {
        Output.Dispose();
        _printed.Dispose();
        Fake.Dispose();
        Folder.Dispose();
    }

    private ClusterSession Load(SpecInput input)
    {
        var session = ClusterSession.Load(input) with
        {
            Fleet = Fake,
            // A session disposes its connector, but the fake must outlive the session.
            Clusters = Stub.Create<IClusterConnector>(() => Kubernetes ?? Fake),
            Helm = Helm ?? Fake,
            Factory = null,
            Time = Fake.Time,
        };
        Session ??= session;
        return session;
    }
}
