using System.Globalization;
using Slipway.Core.Spec;

namespace Slipway.Core.Doctor.Checks.Memory;

/// <summary>Huge pages that were asked for at boot, or that the profile's client lives on.</summary>
internal sealed class HugepagesCheck : NodeCheck
{
    private const string Huge = "/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages";

    private const string Gigantic = "/sys/kernel/mm/hugepages/hugepages-1048576kB/nr_hugepages";

    public override string Id => "memory.hugepages";

    public override string Why => "Firedancer does not start without huge pages, and Agave's AF_XDP becomes slower";

    /// <summary>Before the pages are asked for as well: a machine that gives all its memory away at boot does not come back.</summary>
    public override CheckStages Stages => CheckStages.Always;

    public override IEnumerable<string> Files(NodeSubject subject) => subject.Runs ? [Huge, Gigantic] : [];

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (
            subject is { Node.Layout.HugePages: { } asked, Detail.MemoryMib: { } memory }
            && (asked.Gigantic * 1024L) + (asked.Huge * 2L) is > 0 and var total
        )
        {
            yield return Result(
                total < memory,
                $"less than {memory / 1024} GiB",
                $"{total / 1024} GiB",
                "reduce the huge pages in the profile, or add memory",
                "total"
            );
        }

        if (!subject.Runs)
        {
            yield break;
        }

        var wanted = Wanted(subject.Intent.KernelArguments);
        foreach (var (size, path) in ((string, string)[])[("2M", Huge), ("1G", Gigantic)])
        {
            var content = subject.File(path);
            var least = wanted.GetValueOrDefault(size);
            if (content.Text is { } text && long.TryParse(text, CultureInfo.InvariantCulture, out var pages))
            {
                yield return least > 0
                    ? Result(
                        pages >= least,
                        $"{least}",
                        $"{pages}",
                        "the boot argument is missing, or there was not enough contiguous memory: check /proc/cmdline, then reboot",
                        size
                    )
                : subject.Node.Client == ValidatorClient.Firedancer || (subject.Node.Client == ValidatorClient.AgaveXdp && size == "2M")
                    ? Result(
                        pages > 0,
                        "some",
                        $"{pages}",
                        "add hugepagesz= and hugepages= to the image's kernel arguments",
                        size,
                        CheckOutcome.Warn
                    )
                : Pass("any number", $"{pages}", size);
            }
            else
            {
                yield return Unread(
                    path,
                    content,
                    () =>
                        Result(
                            least == 0,
                            least > 0 ? $"{least}" : "any number",
                            "the CPU or kernel does not support pages of this size",
                            "remove the argument, or use another machine",
                            size
                        ),
                    size
                );
            }
        }
    }

    /// <summary>Pages by size. <c>hugepages=</c> counts pages of the <c>hugepagesz=</c> before it, else of the default size.</summary>
    private static Dictionary<string, long> Wanted(IReadOnlyList<string> arguments)
    {
        var wanted = new Dictionary<string, long>(StringComparer.Ordinal);
        var size = arguments.LastOrDefault(argument => argument.StartsWith("default_hugepagesz=", StringComparison.Ordinal))?.Split('=')[1]
            ?? "2M";
        foreach (var argument in arguments)
        {
            if (argument.StartsWith("hugepagesz=", StringComparison.Ordinal))
            {
                size = argument.Split('=')[1];
            }
            else if (
                argument.StartsWith("hugepages=", StringComparison.Ordinal)
                && long.TryParse(argument.Split('=')[1], CultureInfo.InvariantCulture, out var pages)
            )
            {
                wanted[size.ToUpperInvariant()] = pages;
            }
        }

        return wanted;
    }
}
