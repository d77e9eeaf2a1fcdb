using System.ComponentModel;
using System.Text.RegularExpressions;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A queueing discipline (qdisc) of a device, parsed from a line of <c>tc qdisc show</c>.</summary>
/// <param name="Kind"><c>fq</c>, <c>mq</c>, <c>pfifo_fast</c> …</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record QueueDiscipline(string Kind, string Device)
{
    /// <summary>True for a qdisc that only holds a child qdisc for each NIC queue and queues no packets itself.</summary>
    public bool IsParent => Kind is "mq" or "mqprio";

    public bool IsIngress => Kind is "clsact" or "ingress";

    /// <summary>Parses the output of tc; null if it lists no qdisc.</summary>
    public static IReadOnlyList<QueueDiscipline>? Read(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => Discipline().Match(line))
            .Where(match => match.Success)
            .Select(match => new QueueDiscipline(match.Groups[1].Value, match.Groups[2].Value))
            .ToList();
        return lines.Count > 0 ? lines : null;
    }

    [GeneratedRegex(@"^qdisc (\S+) \S+ (?:\[[^\]]*\] )?dev (\S+)", RegexOptions.CultureInvariant)]
    private static partial Regex Discipline();
}
