using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>
/// Stops 'init' from writing versions that cannot work, and warns about versions that are newer than Slipway knows or may be incompatible.
/// </summary>
internal static class InitVersionChecks
{
    private static VersionTable Table => VersionTable.Known;

    public static void ThrowIfUnsupported(ReleaseVersion talos, string source)
    {
        if (Table.Talos.Find(talos) is null && !Table.Talos.IsNext(talos))
        {
            var hint = $"boot the machines from an image of Talos {Table.Talos.Last.Line} and use that version";
            throw TextFiles.Bad(
                source,
                $"this Slipway does not support Talos {talos}",
                $"a release of {Table.Talos.Range}",
                Table.Talos.IsNewer(talos) ? $"update Slipway, or {hint}" : hint
            );
        }
    }

    public static void ThrowIfReportedToFail(ReleaseVersion talos, ReleaseVersion cilium)
    {
        if (DraftVersions.FindFailure(talos, cilium) is { } failure)
        {
            throw TextFiles.Bad($"Talos {talos} with Cilium {cilium}", $"{failure}", null, $"{failure.Fix} ({failure.Source})");
        }
    }

    /// <summary>
    /// Throws if the Talos version that the machine booted would reject its first config. The booted version validates that config, even if
    /// the config installs another version.
    /// </summary>
    public static void ThrowIfBootImageUnfit(DraftNode node, ReleaseVersion talos, ReleaseVersion kubernetes)
    {
        if (node.Observation.Talos is not { } booted || booted.Line == talos.Line)
        {
            return;
        }

        var release = TalosRelease.ForVersion(booted);
        if (release?.Supports(kubernetes) != true)
        {
            var problem = release is null ? "this Slipway does not know" : $"does not support Kubernetes {kubernetes}";
            throw TextFiles.Bad(
                node.Address,
                $"the machine booted Talos {booted}, which {problem}",
                null,
                $"boot the machine from an image of Talos {talos.Line}, then run the same command again"
            );
        }
    }

    public static void ReportUnknowns(CommandContext context, ReleaseVersion talos, ReleaseVersion cilium)
    {
        if (Table.Talos.IsNewer(talos))
        {
            context.Output.Warn(
                $"Talos {talos} is newer than this Slipway knows, so the spec sets '{UsedVersion.AllowKey}: true' "
                    + $"to treat it as {Table.Talos.Last.Line}; try it on a test cluster first"
            );
        }

        if (ReleaseLine.ForVersion(talos) > FieldCatalog.Talos.Newest)
        {
            context.Output.Hint(
                $"Slipway checks configs for Talos {talos.Line} against the config schema of Talos {FieldCatalog.Talos.Newest}; "
                    + "each node also validates its config in a dry run before the install"
            );
        }

        WarnOfNewKernel(context, talos, cilium);
    }

    public static void WarnOfNewKernel(CommandContext context, ReleaseVersion talos, ReleaseVersion cilium)
    {
        var hasEnded = Table.Cilium.Find(cilium)?.HasEnded(Table.Date) == true;
        if (hasEnded && Table.FindKernelFailure(talos) is { } failure)
        {
            var unaffected = Table.Talos.Lines.Last(line => Table.FindKernelFailure(line.Newest!) is null);
            context.Output.Warn(
                $"Cilium {cilium.Line} may not start on Linux {Table.Talos.FindNearest(talos).Linux} in Talos {talos.Line}: newer Cilium "
                    + $"versions needed a fix for that kernel ({failure.Source}), and {cilium.Line} no longer gets fixes. "
                    + $"To avoid the risk, boot the machines from Talos {unaffected.Line} or earlier, or leave out --cilium-version"
            );
        }
    }
}
