using System.Globalization;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates ContainerConfig, following pkg/machinery/config/types/container.</summary>
internal static class ContainerRules
{
    private static readonly string[] s_mountOptions = ["ro", "rw", "noexec", "nosuid", "nodev", "noatime", "rbind", "rshared"];
    private static readonly string[] s_networkConditions = ["addresses", "connectivity", "hostname", "etcfiles"];
    private static readonly string[] s_mounts = ["userVolume", "tmpfs", "hostPath"];

    private static readonly TextFormat s_name = new(
        "a container's name",
        "lower-case letters, digits and '-', at most 63",
        "^[a-z0-9-]{1,63}$",
        "node-exporter"
    );

    private static readonly TextFormat s_image = new(
        "an image",
        "a repository in lower case, with a tag or digest",
        "^([A-Za-z0-9.:-]+/)?[a-z0-9_./-]{2,255}(:[A-Za-z0-9_.-]{1,128})?(@sha256:[0-9a-f]{64})?$",
        "ghcr.io/example/tool:v1"
    );

    private static readonly TextFormat s_capability = new(
        "a capability",
        "upper-case letters and '_', without CAP_",
        "^[A-Z_]+$",
        "NET_ADMIN"
    )
    {
        Accepts = text => !text.StartsWith("CAP_", StringComparison.Ordinal),
    };

    public static void Check(ConfigValue container)
    {
        container.Require("name", "image");
        container["name"].MustBe(s_name);
        container["image"].MustBe(s_image);
        foreach (var variable in container["environment"].Items.Where(variable => !variable.Text.Contains('=', StringComparison.Ordinal)))
        {
            variable.Error("not an environment variable", "KEY=value");
        }

        foreach (var id in new[] { container["runAs"]["uid"], container["runAs"]["gid"] }.Where(id => id.Number < 0))
        {
            id.Error($"{id.Text} is negative", "0 or more");
        }

        if (container["network"]["mode"].Text is not ("" or "none" or "host"))
        {
            container["network"]["mode"].Error($"there is not a network mode {container["network"]["mode"].Text}", "none or host");
        }

        Mounts(container["mounts"]);
        Security(container["security"]);
        Limits(container["resources"]["limits"]);
        DependsOn(container["dependsOn"], container["name"].Text);
    }

    private static void Mounts(ConfigValue mounts)
    {
        foreach (var mount in mounts.Items)
        {
            if (s_mounts.Count(name => mount[name].IsSet) != 1)
            {
                mount.Error("a mount must have exactly one source", $"one of {string.Join(", ", s_mounts)}");
                continue;
            }

            var source = mount[s_mounts.First(name => mount[name].IsSet)];
            AbsolutePath(source["destination"]);
            if (mount["hostPath"].IsSet)
            {
                AbsolutePath(source["source"]);
            }
            else if (mount["userVolume"].IsSet)
            {
                source.Require("name");
            }

            var options = source["options"].Items;
            foreach (
                var option in options.Where(option =>
                    !s_mountOptions.Contains(option.Text) || (option.Text == "rw" && options.Any(other => other.Text == "ro"))
                )
            )
            {
                option.Error(
                    option.Text == "rw" ? "ro and rw at the same time" : $"there is no mount option '{option.Text}'",
                    string.Join(", ", s_mountOptions)
                );
            }
        }

        ValueChecks.Distinct(
            mounts
                .Items.Select(mount => mount[s_mounts.FirstOrDefault(name => mount[name].IsSet, s_mounts[0])]["destination"])
                .Where(destination => !destination.IsEmpty),
            destination => destination.Text,
            "another mount has this destination"
        );
    }

    private static void Security(ConfigValue security)
    {
        if (security["profile"].Text is not ("" or "restricted" or "privileged"))
        {
            security["profile"].Error($"there is no profile {security["profile"].Text}", "restricted or privileged");
        }

        var added = security["capabilities"]["add"].Items;
        var dropped = security["capabilities"]["drop"].Items;
        foreach (var capability in added.Concat(dropped.Where(capability => capability.Text != "ALL")))
        {
            if (!s_capability.IsValid(capability.Text) || capability.Text == "ALL")
            {
                capability.Error(
                    $"'{capability.Text}' is not {s_capability.Name}",
                    s_capability.Expected,
                    capability.Text == "ALL" ? "use profile: privileged" : null
                );
            }
            else if (added.Contains(capability) && dropped.Any(other => other.Text == capability.Text))
            {
                capability.Error($"{capability.Text} is both added and dropped");
            }
        }
    }

    private static void Limits(ConfigValue limits)
    {
        if (!limits["memory"].IsEmpty && !ByteSize.TryParse(limits["memory"].Text, out _))
        {
            limits["memory"].Error($"'{limits["memory"].Text}' is not a size", "a size such as 512MiB");
        }

        var cpu = limits["cpu"].Text;
        if (
            cpu.Length > 0
            && !(
                cpu.EndsWith('m')
                && ulong.TryParse(cpu.AsSpan()[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var millicores)
                && millicores > 0
            )
        )
        {
            limits["cpu"].Error($"'{cpu}' is not a CPU quantity", "thousandths of a CPU, such as 1500m");
        }
    }

    private static void DependsOn(ConfigValue dependencies, string self)
    {
        foreach (var path in dependencies["paths"].Items)
        {
            AbsolutePath(path);
        }

        foreach (var condition in dependencies["networks"].Items.Where(condition => !s_networkConditions.Contains(condition.Text)))
        {
            condition.Error($"there is no condition '{condition.Text}'", string.Join(", ", s_networkConditions));
        }

        foreach (var container in dependencies["containers"].Items.Where(container => container.Text.Length == 0 || container.Text == self))
        {
            container.Error(container.IsEmpty ? "a container without a name" : "a container cannot depend on itself");
        }
    }

    private static void AbsolutePath(ConfigValue path)
    {
        if (!path.Text.StartsWith('/'))
        {
            path.Error(path.IsEmpty ? "path is missing" : $"'{path.Text}' is not an absolute path", "a path that starts with /");
        }
    }
}
