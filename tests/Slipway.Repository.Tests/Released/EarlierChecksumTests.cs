using Slipway.Core.Daemon;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Repository.Tests.Released;

/// <summary>The checksums in this class were computed by the release be22198f.</summary>
public sealed class EarlierChecksumTests
{
    private const string Stake = "stake: {rpc: 'http://127.0.0.1:8899'}";

    [Theory]
    [InlineData("mode: observe", "nosmt", "084f6251a8a1a7f8")]
    [InlineData("mode: guard", "nosmt", "084f6251a8a1a7f8")]
    [InlineData("mode: enforce, quarantine: true", "nosmt", "084f6251a8a1a7f8")]
    [InlineData($"mode: guard, {Stake}", "net.naming-scheme=latest", "aabfd823df776ea7")]
    public void A_stored_checksum_still_identifies_the_unchanged_spec(string xdp, string argument, string stored)
    {
        var desired = Render(xdp, argument);

        Assert.True(SpecChecksum.Matches(desired, stored));
        Assert.Equal(SpecChecksum.ForAll(desired), SpecChecksum.Migrate(new DaemonRecord { Spec = stored }, desired).Spec);
    }

    /// <summary>Otherwise, a daemon with the mode guard would undo an operator's change to observe.</summary>
    [Theory]
    [InlineData("installerArchive: a.tar,")]
    [InlineData("")]
    public void A_current_checksum_of_the_mode_observe_does_not_identify_the_mode_guard(string installer)
    {
        var observe = Render("mode: observe", "nosmt", installer);
        var guard = Render("mode: guard", "nosmt", installer);

        var record = SpecChecksum.Migrate(new DaemonRecord().WithApplied(SpecParts.Hash(observe)), guard);

        Assert.False(SpecChecksum.Matches(guard, SpecChecksum.ForAll(observe)));
        Assert.NotEqual(SpecParts.Hash(guard)["w1"], record.FindApplied("w1"));
    }

    /// <summary>Keeps only the worker's installer and filter settings, because the rest of a config contains random secrets.</summary>
    private static DesiredState Render(string xdp, string argument, string installer = "installerArchive: a.tar,")
    {
        var desired = SingleWorker.Render(
            "profile: validator",
            $$"""
            xdp: { {{xdp}} }
            profiles:
              validator: {client: agave, {{installer}} kernelArgs: [{{argument}}], cpus: {housekeeping: 0-3, network: 4-5, workload: 6-15} }
            """
        );
        var config = desired.Configs["w1"].Reveal();
        var images = config.Split('\n').Where(line => line.Contains("installer", StringComparison.Ordinal));
        var settings = config.Split("---\n").Where(document => document.Contains("xdp.json", StringComparison.Ordinal));
        // That release had no policy for Hubble.
        var policies = desired.Policies.Where(policy => policy.Id.Name != "slipway-hubble");
        return desired with
        {
            Policies = [.. policies],
            Configs = new Dictionary<string, Sensitive> { ["w1"] = new(string.Join('\n', images.Concat(settings))) },
        };
    }
}
