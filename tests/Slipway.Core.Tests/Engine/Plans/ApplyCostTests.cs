using Slipway.Core.Configs;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

public sealed class ApplyCostTests
{
    [Theory]
    [InlineData("1.13.9", "v1alpha1", "machine.sysctls.net.core.rmem_max", ActionCost.Live)]
    [InlineData("1.13.9", "v1alpha1", "machine.features.kubePrism.port", ActionCost.Live)]
    [InlineData("1.13.9", "v1alpha1", "machine.features.rbac", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "machine.files[0].path", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "machine.caretaker", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "cluster.apiServer.certSANs[1]", ActionCost.Live)]
    [InlineData("1.13.9", "v1alpha1", "machine.controlPlane.scheduler.disabled", ActionCost.Live)]
    [InlineData("1.13.9", "v1alpha1", "cluster.etcd.extraArgs.a", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "machine.kernel.modules[0].parameters", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "machine.registries.config.ghcr.io.auth.password", ActionCost.Reboot)]
    [InlineData("1.13.9", "v1alpha1", "machine.registries.mirrors.ghcr.io.endpoints[0]", ActionCost.Live)]
    [InlineData("1.13.9", "RegistryAuthConfig/ghcr.io", "password", ActionCost.Reboot)]
    [InlineData("1.13.9", "LinkConfig/enp1s0", "mtu", ActionCost.Live)]
    [InlineData("1.14.0", "RegistryAuthConfig/ghcr.io", "password", ActionCost.Live)]
    [InlineData("1.13.9", "TrustedRootsConfig/example", "certificates", ActionCost.Reboot)]
    [InlineData("1.14.0", "TrustedRootsConfig/example", "certificates", ActionCost.Reboot)]
    [InlineData("1.14.0", "SecurityProfileConfig", "workloadIsolation", ActionCost.Reboot)]
    [InlineData("1.14.0", "v1alpha1", "machine.files[0].path", ActionCost.Reboot)]
    [InlineData("1.14.0", "v1alpha1", "machine.udev.rules[0]", ActionCost.Live)]
    [InlineData("1.14.0", "v1alpha1", "machine.sysfs.a", ActionCost.Live)]
    [InlineData("1.14.0", "v1alpha1", "machine.kernel.modules[0].parameters", ActionCost.Reboot)]
    [InlineData("1.14.0", "v1alpha1", "cluster.etcd.extraArgs.a", ActionCost.Reboot)]
    [InlineData("1.14.0", "EnvironmentConfig", "variables.http_proxy", ActionCost.Reboot)]
    [InlineData("1.14.0", "KernelModuleConfig/nbd", "parameters[0]", ActionCost.Reboot)]
    [InlineData("1.14.0", "VolumeConfig/EPHEMERAL", "encryption.keys[0].slot", ActionCost.Reboot)]
    [InlineData("1.14.0", "LinkConfig/enp1s0", "mtu", ActionCost.Live)]
    public void A_change_costs_what_Talos_of_that_version_makes_of_it(string talos, string document, string path, ActionCost cost) =>
        Assert.Equal(
            cost,
            ApplyCost.Estimate(
                [
                    new ConfigChange
                    {
                        Kind = ChangeKind.Changed,
                        Document = document,
                        Path = path,
                    },
                ],
                ReleaseVersion.Parse(talos)
            )
        );

    [Theory]
    [InlineData("KernelModuleConfig/nbd", "", ChangeKind.Added, ActionCost.Live)]
    [InlineData("KernelModuleConfig/nbd", "", ChangeKind.Removed, ActionCost.Reboot)]
    [InlineData("v1alpha1", "machine.kernel.modules[0]", ChangeKind.Added, ActionCost.Live)]
    [InlineData("v1alpha1", "machine.kernel.modules[0]", ChangeKind.Removed, ActionCost.Reboot)]
    public void A_module_is_loaded_at_once_and_unloaded_by_a_reboot(string document, string path, ChangeKind kind, ActionCost cost) =>
        Assert.Equal(
            cost,
            ApplyCost.Estimate(
                [
                    new ConfigChange
                    {
                        Kind = kind,
                        Document = document,
                        Path = path,
                    },
                ],
                new ReleaseVersion(1, 14, 0)
            )
        );

    [Theory]
    [InlineData("auth: {username: a, password: b}", ActionCost.Reboot)]
    [InlineData("tls: {insecureSkipVerify: true}", ActionCost.Live)]
    public void The_first_credentials_of_a_registry_need_a_reboot_and_its_certificates_none(string settings, ActionCost cost) =>
        Assert.Equal(
            cost,
            ApplyCost.Estimate(
                ConfigDiff.Between(
                    "machine: {type: worker}",
                    $"machine: {{type: worker, registries: {{config: {{ghcr.io: {{{settings}}}}}}}}}"
                ),
                new ReleaseVersion(1, 13, 9)
            )
        );

    [Theory]
    [InlineData("{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, provisioning: {maxSize: SIZE}}", "slipway reprovision w1")]
    [InlineData("{cluster: {inlineManifests: [{name: a, contents: 'data: SIZE'}]}}", "only creates the objects")]
    [InlineData("{cluster: {coreDNS: {image: 'example/coredns:SIZE'}}}", "only creates the objects")]
    [InlineData("{machine: {baseRuntimeSpecOverrides: {hostname: SIZE}}}", "running pods keep")]
    public void The_plan_names_a_change_that_no_reboot_applies(string patch, string expected)
    {
        var running = Sample.Converged(Render("100GB"));

        var action = Assert.Single(Planner.Plan(Render("200GB"), running).Actions);

        Assert.Contains(action.Consequences, text => text.Contains(expected, StringComparison.Ordinal));

        DesiredState Render(string size) => SingleWorker.Render($"patches: [{patch.Replace("SIZE", size, StringComparison.Ordinal)}]");
    }

    [Fact]
    public void Every_part_is_spelled_as_in_Talos_schema() =>
        Assert.All(ApplyCost.LivePaths.Concat(SettingEffects.All.Select(setting => setting.Path)), path =>
        {
            var names = (char.IsLower(path[0]) ? $"v1alpha1.{path}" : path).Split('.');
            var fields = FieldCatalog.Talos.Kinds[names[0]].Children;
            foreach (var name in names.Skip(1))
            {
                Assert.True(fields.TryGetValue(name, out var field), $"no field {path}");
                fields = field.Children;
            }
        });
}
