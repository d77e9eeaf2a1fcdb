using System.Globalization;
using System.Text.Json;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Commands;

internal sealed record Explanation(string Verdict, string Reason, string Role, string Class, IReadOnlyList<ExplainStep> Steps);

/// <summary>
/// Explains step by step why a frame would be passed or dropped, using the active tables and a C# model of the XDP program. Rate limits are
/// not evaluated.
/// </summary>
internal static class ExplainCommand
{
    private const int LongestFrame = 65_535;

    public static int Run(CommandContext context)
    {
        var digits = string.Concat(context.Argument!.Where(letter => !char.IsWhiteSpace(letter) && letter != ':'));
        if (digits.Length % 2 != 0 || digits.Length > 2 * LongestFrame || !digits.All(char.IsAsciiHexDigit))
        {
            context.Errors.WriteLine("xdp-agent: the packet is not an even number of hex digits");
            return 2;
        }

        var path = Path.Combine(context.StatusFolder, "tables.json");
        if (StatusJson.ReadTables(File.ReadAllBytes(path)) is not { } tables)
        {
            context.Errors.WriteLine($"xdp-agent: {path} was written by another version of the agent");
            return 1;
        }

        var filter = new ReferenceFilter(AgentTablesReader.Read(tables, agentIsSilent: false));
        var (judgement, steps) = filter.Explain(Convert.FromHexString(digits));
        if (context.Json)
        {
            var explanation = new Explanation(
                EnumNames.Format(judgement.Verdict),
                judgement.Reason is { } reason ? EnumNames.Format(reason) : "off",
                EnumNames.Format(judgement.Role),
                EnumNames.Format(judgement.Class),
                steps
            );
            context.Output.WriteLine(JsonSerializer.Serialize(explanation, AgentJson.Default.Explanation));
            return 0;
        }

        foreach (var step in steps)
        {
            var at = step.Offset is { } offset ? offset.ToString(CultureInfo.InvariantCulture) : "";
            context.Output.WriteLine(
                $"{at, 6}  {(step.Holds ? "ok " : "NO ")} {step.Field}: "
                    + $"{step.Found}{(step.Expected.Length > 0 ? $" (expected {step.Expected})" : "")}"
            );
        }

        context.Output.WriteLine(judgement.ToString());
        return 0;
    }
}
