using System.ComponentModel;
using System.Text.RegularExpressions;

namespace Slipway.Core.Evidence.Answers;

/// <summary>How a device queues what it sends, a line of <c>tc qdisc show</c>.</summary>
/// <param name="Kind"><c>fq</c>, <c>mq</c>, <c>pfifo_fast</c> …</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record QueueDiscipline(string Kind, string Device)
{
    /// <summary>Holds others, one for each queue of the NIC, and queues nothing itself.</summary>
    public bool IsParent => Kind is "mq" or "mqprio";

    /// <summary>For packets that come in.</summary>
    public bool IsIngress => Kind is "clsact" or "ingress";

    /// <summary>Null for what did not come from tc.</summary>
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
