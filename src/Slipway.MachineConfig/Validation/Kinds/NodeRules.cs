using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates the settings of the Kubernetes Node object, in KubeNodeConfig and in the v1alpha1 document.</summary>
internal static class NodeRules
{
    /// <summary>The Talos API roles, from pkg/machinery/role.</summary>
    private static readonly string[] s_roles = ["os:admin", "os:operator", "os:reader", "os:etcd:backup", "os:impersonator"];

    /// <summary>
    /// The annotations in which Talos records the labels, annotations and taints that it manages (pkg/machinery/constants).
    /// </summary>
    private static readonly string[] s_ownAnnotations = ["talos.dev/owned-labels", "talos.dev/owned-annotations", "talos.dev/owned-taints"];

    public static void Check(ConfigValue node)
    {
        ValueChecks.Subnets(node["nodeIP"]["validSubnets"]);
        Labels(node["labels"]);
        Annotations(node["annotations"]);
        Taints(node["taints"]);
    }

    public static void Labels(ConfigValue labels)
    {
        foreach (var (key, value) in labels.Entries)
        {
            Key(key, value);
            value.MustBe(NameFormats.LabelValue);
        }
    }

    public static void Annotations(ConfigValue annotations)
    {
        foreach (var (key, value) in annotations.Entries)
        {
            Key(key, value);
            if (s_ownAnnotations.Contains(key))
            {
                value.Error("Talos writes this annotation itself", hint: "remove it");
            }
        }
    }

    public static void Taints(ConfigValue taints)
    {
        foreach (var (key, value) in taints.Entries)
        {
            Key(key, value);
            if (!NameFormats.Taint.IsValid(value.Text))
            {
                value.Error(
                    $"'{value.Text}' is not {NameFormats.Taint.Name}",
                    NameFormats.Taint.Expected,
                    NameFormats.Taint.Hint(value.Text)
                );
            }
        }
    }

    public static void Roles(ConfigValue roles)
    {
        foreach (var role in roles.Items.Where(role => !Known(role).Contains(role.Text)))
        {
            role.Error($"Talos has no role '{role.Text}'", string.Join(", ", Known(role)));
        }
    }

    private static string[] Known(ConfigValue role) =>
        role.Talos.IsAtLeast(1, 13) ? [.. s_roles, "os:image:verifier", "os:meta:writer"] : s_roles;

    private static void Key(string key, ConfigValue value)
    {
        if (!KubernetesFormats.Key.IsValid(key))
        {
            value.Error($"'{key}' is not {KubernetesFormats.Key.Name}", KubernetesFormats.Key.Expected);
        }
    }
}
