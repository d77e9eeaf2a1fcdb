namespace Slipway.MachineConfig.Validation.V1Alpha1;

/// <summary>Validates the v1alpha1 document, following pkg/machinery/config/types/v1alpha1/v1alpha1_validation.go.</summary>
internal static class V1Alpha1Rules
{
    /// <summary>The valid machine types. "init" and "join" are legacy names, and an empty type means a worker.</summary>
    private static readonly string[] s_types = ["controlplane", "worker", "init", "join", ""];

    public static void Check(ValidationContext context)
    {
        if (context.Documents.FirstOrDefault(document => document.IsLegacy) is not { } document)
        {
            return;
        }

        var config = ConfigValue.ForDocument(context, document);
        var machine = config["machine"];
        var cluster = config["cluster"];
        if (!machine.IsSet || !cluster.IsSet)
        {
            config.Error($"{(machine.IsSet ? "cluster" : "machine")} is missing", "machine and cluster");
        }

        if (config["persist"].IsFalse)
        {
            config["persist"].Error("a machine has to keep its config", "persist: true, or nothing");
        }

        if (machine.IsSet)
        {
            MachineRules.Check(machine, context);
            CheckIdentity(machine, context);
            InterfaceRules.Check(machine["network"]["interfaces"], context);
        }

        if (machine.IsSet && cluster.IsSet)
        {
            ClusterRules.Check(cluster, context);
        }
    }

    /// <summary>Validates the machine type and the certificates that it requires.</summary>
    private static void CheckIdentity(ConfigValue machine, ValidationContext context)
    {
        var type = machine["type"];
        var ca = machine["ca"];
        if (!s_types.Contains(type.Text))
        {
            type.Error($"there is no machine type {type.Text}", "controlplane or worker");
            return;
        }

        if (context.IsControlPlane)
        {
            if (ca["key"].IsEmpty)
            {
                ca["key"].Error("a control plane needs Talos' CA with its key", "ca with crt and key");
            }

            return;
        }

        if (ca["crt"].IsEmpty && machine["acceptedCAs"].HasNothing)
        {
            ca["crt"].Error("without a CA, no client can connect to the machine", "ca.crt or acceptedCAs");
        }

        foreach (var key in new[] { ca["key"], context.Value("cluster.ca.key") }.Where(key => !key.IsEmpty))
        {
            key.Error("the key of a CA is for control planes only", hint: "remove the key and keep crt");
        }
    }
}
