using System.ComponentModel;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Operating;

/// <summary>Operations that take nodes out of their cluster, permanently or to let a machine rejoin under the same name.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeOperations
{
    /// <summary>'slipway node reset': the machine is blank afterwards, and stays in the spec.</summary>
    public static Operation Reset(string name) =>
        async (readOnly, cancellationToken) =>
        {
            var node = await DepartingMachines.LocateAsync(readOnly, OperationInput.FindNode(readOnly, name), cancellationToken);
            var located = readOnly.For(readOnly.Desired.WithNode(node));
            var leaving = new LeavingRun([Departure.ForReset(node)], GoesOn: false);
            return await LeavingProposals.ProposeAsync(located, located.Desired, leaving, switchedOff: false, cancellationToken);
        };

    /// <summary>'slipway reprovision': the machine is wiped and installed again.</summary>
    public static Operation Reprovision(string name) => Reprovision(name, hasFingerprint: false);

    /// <param name="hasFingerprint">
    /// True if the operator passed the machine's fingerprint to the command. No other fingerprint is then accepted.
    /// </param>
    internal static Operation Reprovision(string name, bool hasFingerprint)
    {
        // A command may plan more than once, and --yes approves every plan. Remember whether the first plan wipes the machine, so that
        // later plans can be compared with it.
        bool? firstPlanWipes = null;
        return async (readOnly, cancellationToken) =>
        {
            var proposal = await ProposeReinstallAsync(readOnly, name, hasFingerprint, cancellationToken);
            var wipes = proposal.Plan.Actions.Any(action => action.Phase == DeparturePlanner.ResetId);
            firstPlanWipes ??= wipes;
            var wasInstalledMeanwhile = wipes && !firstPlanWipes.Value;
            if (wasInstalledMeanwhile)
            {
                return proposal with { Refusal = InstalledMeanwhile(name) };
            }

            return proposal;
        };
    }

    /// <summary>'slipway node remove': the nodes leave the cluster and the spec.</summary>
    /// <param name="names">Nodes of the spec, or nodes that are left over from a previous spec.</param>
    /// <param name="dead">The machines are permanently gone.</param>
    /// <param name="switchedOff">An operator has confirmed that the dead machines are switched off.</param>
    /// <param name="reboots">The wiped machines reboot into maintenance mode instead of powering off.</param>
    public static Operation Remove(
        SpecSource source,
        IReadOnlyList<string> names,
        bool dead = false,
        bool switchedOff = false,
        bool reboots = false
    ) => source.Follow(current => new NodeRemoval(current, names, dead, switchedOff, reboots).ProposeAsync);

    /// <summary>'slipway node replace': another machine takes the name and role of a dead one.</summary>
    /// <param name="address">The address of the new machine, which is in maintenance mode; null to use the dead machine's address.</param>
    /// <param name="switchedOff">An operator has confirmed that the dead machine is switched off.</param>
    /// <param name="fingerprints">The fingerprints that an operator has compared with a console, each as <c>node=fingerprint</c>.</param>
    public static Operation Replace(
        SpecSource source,
        string name,
        string? address = null,
        bool switchedOff = false,
        IReadOnlyList<string>? fingerprints = null
    ) => source.Follow(current => new NodeReplacement(current, name, address, switchedOff, fingerprints ?? []).ProposeAsync);

    private static async Task<Proposal> ProposeReinstallAsync(
        RunContext readOnly,
        string name,
        bool isFingerprintGiven,
        CancellationToken cancellationToken
    )
    {
        var inSpec = OperationInput.FindNode(readOnly, name);
        var pinned = isFingerprintGiven ? null : await DepartingMachines.PinToBlankMachineAsync(readOnly, inSpec, cancellationToken);
        var departure = pinned is null ? Departure.ForReinstall(inSpec) : Departure.ForReinstall(pinned) with { StaleEntry = inSpec };
        var wanted = readOnly.Desired.WithNode(departure.Node);
        var leaving = new LeavingRun([departure], GoesOn: true);
        return await LeavingProposals.ProposeAsync(readOnly, wanted, leaving, switchedOff: false, cancellationToken);
    }

    private static SlipwayException InstalledMeanwhile(string name) =>
        LeavingRun.Refuse(
            new ChangeRefusal(
                [name],
                "someone has installed the machine since this command began",
                "a machine that need not be wiped",
                "a running node",
                new NextStep("see it with", AdvisedCommand.Status).Append("; only if it shall be wiped, run the same command again")
            ),
            "the machine was not wiped"
        );
}
