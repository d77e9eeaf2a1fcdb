namespace Slipway.MachineConfig.Validation.V1Alpha1;

/// <summary>Talos' rules for the document without a kind: pkg/machinery/config/types/v1alpha1/v1alpha1_validation.go.</summary>
internal sealed class V1Alpha1Rules : IConfigRule
{
    public void Check(ValidationContext context)
    {
        if (context.Documents.FirstOrDefault(document => document.IsLegacy) is not { } document)
        {
            return;
        }

        var config = ConfigValue.ForDocument(context, document);
        var (machine, cluster) = (config["machine"], config["cluster"]);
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
            IdentityRules.Check(machine, context);
            InterfaceRules.Check(machine["network"]["interfaces"], context);
        }

        if (machine.IsSet && cluster.IsSet)
        {
            ClusterRules.Check(cluster, context);
        }
    }
}
