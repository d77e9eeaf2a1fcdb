using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Configs;

namespace Slipway.Machines.Tests.Settings;

/// <summary>A node with a profile that says something of everything, as large as a machine of the tests, and its rendered config.</summary>
internal sealed class TunedNode
{
    public TunedNode(ValidatorClient client)
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker, node =>
            node with
            {
                Profile = "tuned",
                Layout = Profile(client),
                Interface = new InterfaceSpec { Name = "virtio_net" },
            }
        );
        Spec = request.Node;
        var config = new Rendered(NodeRenderer.Render(request)).Text;
        Intent = NodeIntentReader.Read(config);
        Desired = new DesiredState
        {
            Spec = request.Spec,
            Configs = new Dictionary<string, Sensitive> { [Spec.Name] = new(config) },
            CiliumValues = new JsonObject(),
            Policies = [],
            TalosCa = "",
            Kubernetes = new KubernetesAccess("", "", "", new PemPair("", null)),
            Talosconfig = new Sensitive(""),
            SecretsPath = "/nowhere/secrets.yaml",
            SecretsYaml = new Sensitive(""),
        };
    }

    public NodeSpec Spec { get; }

    public DesiredState Desired { get; }

    /// <summary>What Talos would write.</summary>
    public NodeIntent Intent { get; }

    public IEnumerable<KernelSetting> Settings => Intent.Sysctls.Concat(Intent.Sysfs);

    /// <summary>The limits of its containers, in the form of an OCI spec.</summary>
    public JsonArray Limits =>
        [
            .. Intent.Limits.Select(limit => new JsonObject
            {
                ["type"] = limit.Key,
                ["soft"] = limit.Value,
                ["hard"] = limit.Value,
            }),
        ];

    public NodeObservation Seen =>
        new()
        {
            Name = Spec.Name,
            Mode = NodeMode.Configured,
            Stage = NodeStage.Running,
            Config = Desired.Configs[Spec.Name],
            Links =
            [
                new LinkObservation("virtio_net", "52:54:00:12:34:56", 1500, true, "virtio_net", 0, [Spec.Address + "/24"])
                {
                    IsPhysical = true,
                    Index = 2,
                },
            ],
        };

    private static ProfileSpec Profile(ValidatorClient client) =>
        new()
        {
            Name = "tuned",
            Client = client,
            Cpus = new CpuLayoutSpec
            {
                Housekeeping = CpuSet.Parse("0"),
                Network = CpuSet.Parse("1"),
                Workload = CpuSet.Parse("2-3"),
                Isolation = CpuIsolation.Full,
                ShallowIdle = true,
            },
            HugePages = new HugePagesSpec { Gigantic = 1, Huge = 8 },
            Nic = new NicLayoutSpec { Queues = 2, NapiThreads = true },
            BpfJitHarden = 1,
        };
}
