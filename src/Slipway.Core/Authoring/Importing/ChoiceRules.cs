using Slipway.Core.Spec.Drafting;

namespace Slipway.Core.Importing;

/// <summary>Finds the 'import' options that conflict with the running cluster.</summary>
internal static class ChoiceRules
{
    public static IEnumerable<Diagnostic> Check(LiveCluster cluster, DraftChoices choices) =>
        CheckCilium(cluster, choices).Concat(CheckWorkers(cluster, choices));

    private static IEnumerable<Diagnostic> CheckCilium(LiveCluster cluster, DraftChoices choices)
    {
        const string Option = "--cilium-version";
        if (choices.Cilium is not { } cilium)
        {
            yield break;
        }

        if (LiveCilium.FindVersion(cluster.Cluster) is { } running && cilium < running)
        {
            yield return Diagnostic.ForFile(Option, $"the cluster runs Cilium {running}, which is newer", hint: $"leave out {Option}");
        }

        foreach (var talos in cluster.Nodes.Select(node => node.Talos).Distinct())
        {
            if (DraftVersions.FindFailure(talos, cilium) is { } failure)
            {
                yield return Diagnostic.ForFile(Option, $"{failure}", hint: failure.Fix);
            }
        }
    }

    private static IEnumerable<Diagnostic> CheckWorkers(LiveCluster cluster, DraftChoices choices)
    {
        var tuned = cluster.Nodes.Where(ImportedNodes.IsValidator).Select(node => node.Name).ToList();
        if (tuned.Count > 0 && (choices.Client is not null || choices.Filter is not null))
        {
            // The imported patches of these nodes hold their current tuning, and would override a new profile.
            return
            [
                Diagnostic.ForFile(
                    ShortList.Names(tuned, 3),
                    "already configured with a validator's profile",
                    hint: "import without --filter, --profile and the validator's options, then edit the spec"
                ),
            ];
        }

        if (choices.Client is null)
        {
            return [];
        }

        var draft = new ImportDraft(cluster, choices).Draft;
        var workers = cluster.Nodes.Where((_, index) => draft.Nodes[index].Client is not null);
        return DraftBlockers.Find(draft).Concat(workers.Where(IgnoresImageArguments).Select(ReportGrub));
    }

    /// <summary>
    /// True if GRUB would ignore the image's kernel arguments. The installer reads grubUseUKICmdline from the running config, and 'up'
    /// upgrades a node before it applies the new config.
    /// </summary>
    private static bool IgnoresImageArguments(LiveNode node) =>
        node.Talos.IsAtLeast(1, 12)
        && node.Seen.Boot is { Uki: not true }
        && node.Read.Find(ConfigDocument.LegacyKind, "machine.install") is { } install
        && !Scalars.IsTrue(install.FindPath("grubUseUKICmdline"));

    private static Diagnostic ReportGrub(LiveNode node) =>
        Diagnostic.ForFile(
            node.Name,
            "GRUB would ignore the kernel arguments of the profile",
            "machine.install.grubUseUKICmdline: true, and no machine.install.extraKernelArgs",
            $"change these fields with 'talosctl -n {ShellText.Quote(node.Address)} edit machineconfig', and import again"
        );
}
