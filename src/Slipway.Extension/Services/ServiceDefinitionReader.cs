using System.Text.RegularExpressions;
using Slipway.Extension.Manifests;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Extension.Services;

/// <summary>
/// Reads a service definition by Talos' rules (<c>pkg/machinery/extensions/services/services.go</c>). Also finds valid settings that cause
/// problems on a node: services that block the boot, or use /var before it is mounted.
/// </summary>
public static partial class ServiceDefinitionReader
{
    private static readonly string[] s_networkStates = ["addresses", "connectivity", "hostname", "etcfiles"];
    private static readonly string[] s_restarts = ["always", "never", "untilSuccess"];

    /// <returns>Null when there are errors; every finding is added to <paramref name="findings"/>.</returns>
    public static ServiceDefinition? Read(string file, string text, ICollection<Diagnostic> findings) =>
        MappingReader.Read(file, text, findings, Read);

    private static ServiceDefinition? Read(MappingReader root)
    {
        var name = ReadName(root);
        var restart = ReadRestartPolicy(root);
        var (services, paths) = Dependencies(root);
        _ = root.Flag("logToConsole");
        var container = root.Mapping("container", required: true);
        root.WarnOfUnknownKeys();
        if (container is null)
        {
            return null;
        }

        var mounts = Mounts(container);
        var varMount = mounts.FirstOrDefault(mount => mount.Source is "/var" || mount.Source.StartsWith("/var/", StringComparison.Ordinal));
        var waitsForVar =
            services.Any(dependency => dependency is "cri" or "kubelet")
            || paths.Any(path => path.StartsWith("/var/", StringComparison.Ordinal));
        if (varMount is not null && !waitsForVar)
        {
            container.Warning(
                "mounts",
                $"{varMount.Source} is used before /var is mounted, because extension services already start in maintenance mode",
                "depends: [{service: cri}]"
            );
        }

        var security = container.Mapping("security");
        var service = new ServiceDefinition
        {
            Name = name,
            Entrypoint = container.Text("entrypoint", required: true) ?? "",
            Arguments = container.Texts("args"),
            Environment = container.Texts("environment"),
            Mounts = mounts,
            WriteableRootfs = security?.Flag("writeableRootfs") ?? false,
            WriteableSysfs = security?.Flag("writeableSysfs") ?? false,
            MaskedPaths = security?.Has("maskedPaths") == true ? security.Texts("maskedPaths") : null,
            ReadonlyPaths = security?.Has("readonlyPaths") == true ? security.Texts("readonlyPaths") : null,
            After = services,
            Restart = restart,
        };
        if (container.Text("environmentFile") is { Length: > 0 } awaited)
        {
            container.Warning(
                "environmentFile",
                $"the boot waits for {awaited}; if it is missing, Talos reboots the node after 70 minutes",
                "environment, or ExtensionServiceConfig"
            );
        }

        // Reading a key checks its type and marks it as known.
        _ = security?.Texts("maskedPaths");
        _ = security?.Texts("readonlyPaths");
        _ = security?.Text("rootfsPropagation");
        security?.WarnOfUnknownKeys();
        container.WarnOfUnknownKeys();
        return service;
    }

    private static string ReadName(MappingReader root)
    {
        var name = root.Text("name", required: true) ?? "";
        if (name.Length > 0 && !NamePattern().IsMatch(name))
        {
            root.Error("name", $"'{name}' is not a valid service name", "lower-case letters, digits, - and _");
        }

        return name;
    }

    private static string ReadRestartPolicy(MappingReader root)
    {
        var restart = root.Text("restart", required: true) ?? "";
        if (restart.Length > 0 && !s_restarts.Contains(restart, StringComparer.Ordinal))
        {
            root.Error("restart", $"'{restart}' is not a restart policy", string.Join(", ", s_restarts));
        }
        else if (restart is "never")
        {
            root.Warning(
                "restart",
                "if the service fails, the boot never completes, and Talos reboots the node after 70 minutes",
                "always"
            );
        }

        return restart;
    }

    private static (IReadOnlyList<string> Services, IReadOnlyList<string> Paths) Dependencies(MappingReader root)
    {
        var services = new List<string>();
        var paths = new List<string>();
        foreach (var entry in root.Mappings("depends"))
        {
            var service = entry.Text("service") ?? "";
            var path = entry.Text("path") ?? "";
            var states = entry.Texts("network");
            var time = entry.Flag("time") == true;
            var configuration = entry.Flag("configuration") == true;
            var kinds = new[] { service.Length > 0, path.Length > 0, states.Count > 0, time, configuration }.Count(given => given);
            if (kinds != 1)
            {
                entry.Error(
                    "",
                    kinds == 0 ? "an entry without a condition" : "an entry with more than one condition",
                    "one of service, path, network, time, configuration"
                );
            }

            if (path.Length > 0 && !path.StartsWith('/'))
            {
                entry.Error("path", $"'{path}' is not absolute");
            }

            foreach (var state in states.Where(state => !s_networkStates.Contains(state, StringComparer.Ordinal)))
            {
                entry.Error("network", $"'{state}' is not a network state", string.Join(", ", s_networkStates));
            }

            if (configuration)
            {
                entry.Warning(
                    "configuration",
                    "without an ExtensionServiceConfig the boot never completes, and Talos reboots the node after 70 minutes",
                    "a service that starts without it"
                );
            }

            entry.WarnOfUnknownKeys();
            services.AddRange(service.Length > 0 ? [service] : []);
            paths.AddRange(path.Length > 0 ? [path] : []);
        }

        return (services, paths);
    }

    private static List<ServiceMount> Mounts(MappingReader container)
    {
        var mounts = new List<ServiceMount>();
        foreach (var entry in container.Mappings("mounts"))
        {
            var mount = new ServiceMount(
                entry.Text("source") ?? "",
                entry.Text("destination", required: true) ?? "",
                entry.Text("type") ?? "",
                entry.Texts("options")
            );
            entry.WarnOfUnknownKeys();
            mounts.Add(mount);
        }

        return mounts;
    }

    [GeneratedRegex("^[-_a-z0-9]+$", RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();
}
