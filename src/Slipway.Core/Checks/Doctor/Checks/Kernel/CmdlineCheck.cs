using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Doctor.Checks.Kernel;

/// <summary>Kernel arguments that really arrived.</summary>
internal sealed class CmdlineCheck : NodeCheck
{
    private const string Cmdline = "/proc/cmdline";

    private static readonly string[] Mandatory = ["pti=on", "slab_nomerge"];

    public override string Id => "kernel.cmdline";

    public override string Why =>
        "nodes that boot a UKI silently ignore kernel arguments in the machine config; only this " + "file shows the active ones";

    public override IEnumerable<string> Files(NodeSubject subject) => [Cmdline];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.File(Cmdline) is not { Text: { } text })
        {
            yield return Unread(Cmdline, subject.File(Cmdline), () => Fail("a kernel command line", "none", "is this Linux?"));
            yield break;
        }

        var there = text.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToHashSet(StringComparer.Ordinal);
        foreach (var argument in Mandatory)
        {
            yield return Result(
                there.Contains(argument),
                argument,
                there.Contains(argument) ? argument : "missing",
                "add it to the image again; Talos requires it",
                argument
            );
        }

        if (subject.Stage == CheckStages.AfterRun)
        {
            // The run has compared these already, before its last checks.
            yield break;
        }

        var missing = subject.Spec is { } spec
            ? KernelArgumentCheck
                .Missing(spec.For(subject.Node), subject.Node, subject.Seen)
                .ToDictionary(found => found.Argument, found => found.Why)
            : [];
        foreach (var argument in subject.Intent.KernelArguments.Except(Mandatory).Distinct())
        {
            var (name, other) = (Name(argument), there.FirstOrDefault(found => Name(found) == Name(argument)));
            yield return argument.StartsWith('-')
                ? Result(
                    !there.Any(found => found == argument[1..] || Name(found) == argument[1..]),
                    $"no {argument[1..]}",
                    there.FirstOrDefault(found => Name(found) == Name(argument[1..])) ?? "missing",
                    Fix(subject),
                    argument[1..]
                )
                : Result(
                    there.Contains(argument),
                    KernelArgumentText.Mask(argument),
                    KernelArgumentText.Mask(there.Contains(argument) ? argument : other ?? "missing"),
                    missing.GetValueOrDefault(argument) ?? Fix(subject),
                    name
                );
        }
    }

    private static string Fix(NodeSubject subject) =>
        subject.Detail.Security?.BootedWithUki == true
            ? "the node boots a UKI: add the argument to the installer image or schematic, then upgrade the node to it"
            : "upgrade the node to an installer with the argument; changing only the config has no effect";

    private static string Name(string argument) => argument.Split('=', 2)[0];
}
