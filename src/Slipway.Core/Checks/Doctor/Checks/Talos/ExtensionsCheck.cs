using Slipway.Core.Filter;
using Slipway.Core.Installers;

namespace Slipway.Core.Doctor.Checks.Talos;

/// <summary>The extensions that the spec puts into the image, and whatever the config has to say to their services.</summary>
internal sealed class ExtensionsCheck : NodeCheck
{
    public override string Id => "talos.extension";

    public override string Why =>
        "extensions are installed only by an upgrade to an image that includes them; Talos does not report missing ones";

    public override CheckStages Stages => CheckStages.BlankMachine | CheckStages.BeforeChange | CheckStages.Running;

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        // The filter has a check of its own.
        var services = subject.Intent.ExtensionServices.Where(name => name != FilterExtension.Name || !subject.WantsFilter).ToList();
        if (!subject.Runs)
        {
            foreach (var line in Foresee(subject, services))
            {
                yield return line;
            }

            yield break;
        }

        if (subject.Intent.Extensions.Count + services.Count == 0)
        {
            yield return NotApplicable("no extensions besides the filter are configured");
        }

        foreach (var name in subject.Intent.Extensions)
        {
            var there = subject.Detail.Extensions.FirstOrDefault(extension => extension.Name == name);
            yield return Result(
                there is not null,
                name,
                there is null ? "missing in the running image" : $"{name} {there.Version}".TrimEnd(),
                "upgrade the node to the installer in the spec",
                name
            );
        }

        foreach (var name in services)
        {
            var there = subject.Detail.Services.Any(service => service.Id == $"ext-{name}");
            yield return Result(
                there,
                $"service ext-{name}",
                there ? "present" : "no such service",
                "upgrade the node to an image with the extension, or remove its ExtensionServiceConfig",
                $"ext-{name}"
            );
        }
    }

    /// <summary>
    /// Predicts missing extensions after the run, as far as the spec describes the image. A service's name may differ from that of its
    /// extension (iscsi-tools brings iscsid): where there are others, it is only a warning, and only for what the node has not got yet.
    /// </summary>
    private IEnumerable<CheckLine> Foresee(NodeSubject subject, List<string> services)
    {
        if (subject.Spec is null || services.Count == 0)
        {
            yield break;
        }

        var image = NodeImage.Select(subject.Spec, subject.Node);
        var hasNone = image.IsStock || image.Schematic is { Extensions.Count: 0 };
        var former = subject.Seen.Config is { } live ? NodeIntentReader.Read(live.Reveal()).ExtensionServices : [];
        foreach (
            var name in services.Except(image.Extensions).Where(name => hasNone || (image.Schematic is not null && !former.Contains(name)))
        )
        {
            yield return Result(
                false,
                $"an installer with the extension {name}",
                hasNone ? "one without any extension" : $"one with {string.Join(", ", image.Extensions)}",
                "add the extension to talos.extensions, or remove its ExtensionServiceConfig",
                $"ext-{name}",
                otherwise: hasNone ? CheckOutcome.Fail : CheckOutcome.Warn
            );
        }
    }
}
