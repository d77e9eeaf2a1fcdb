using Slipway.Core.Planning;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class UpPhasesTests
{
    [Fact]
    public void Every_phase_has_one_name_and_every_name_is_a_phase() =>
        Assert.Equal(
            typeof(PhaseIds)
                .GetFields()
                .Select(field => (string)field.GetRawConstantValue()!)
                .Concat([PhaseIds.ValidatorSettings, PhaseIds.Keys, PhaseIds.Validators, PhaseIds.ValidatorRestart, PhaseIds.Identities])
                .Concat([PhaseIds.Installers, PhaseIds.KeptNetwork, PhaseIds.InstallWorkers, PhaseIds.UpgradeWorkers])
                .Concat([PhaseIds.ApiServers, PhaseIds.BootEntries, PhaseIds.Cni, PhaseIds.OldRules])
                .Concat([PhaseIds.FirewallRules, PhaseIds.FirewallCleanup, PhaseIds.Agents])
                .Order(StringComparer.Ordinal),
            UpPhases.Phases.Select(phase => phase.Id).Order(StringComparer.Ordinal)
        );
}
