using System.Globalization;
using System.Text;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Commands;

internal static class StatusCommand
{
    /// <summary>Prints the agent's status. Returns exit code 4 if the status file is stale or reports a problem.</summary>
    public static int Run(CommandContext context)
    {
        var path = Path.Combine(context.StatusFolder, "status.json");
        var json = File.ReadAllBytes(path);
        if (StatusJson.ReadStatus(json) is not { } status)
        {
            context.Errors.WriteLine($"xdp-agent: {path} was written by another version of the agent");
            return 1;
        }

        var silent = TimeProvider.System.GetUtcNow() - status.WrittenAt;
        var gone = silent > TimeSpan.FromSeconds(3 * status.EverySeconds);
        context.Output.Write(context.Json ? Encoding.UTF8.GetString(json) + "\n" : Text(status));
        if (gone)
        {
            context.Errors.WriteLine($"xdp-agent: no agent has written for {silent.TotalSeconds:0} s: is it running?");
        }

        return gone || status.Problems.Count > 0 ? 4 : 0;
    }

    private static string Text(AgentStatus status)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"mode        {EnumNames.Format(status.Mode)}\n");
        if (status.DescribeGuard() is { } guard)
        {
            text.Append("guard       ").Append(guard).Append('\n');
        }

        text.Append(
            CultureInfo.InvariantCulture,
            $"config      {(status.Config.Missing ? "no file" : status.Config.Path)}, generation {status.Config.Generation}\n"
        );
        foreach (var nic in status.Interfaces)
        {
            var why = nic.Why.Length > 0 ? $" ({nic.Why})" : "";
            text.Append(
                CultureInfo.InvariantCulture,
                $"interface   {nic.Name}: {nic.Attach}{why}; {nic.Driver}, MTU {nic.Mtu}, in {nic.RxBitsPerSecond / 1e6:0.0} "
                    + $"Mbit/s, out {nic.TxBitsPerSecond / 1e6:0.0} Mbit/s\n"
            );
        }

        if (status.Stake is { } stake)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"stake       {stake.Staked} staked, {stake.Known} known, {(stake.AgeSeconds is { } age ? $"{age:0} s old" : "none yet")}\n"
            );
            if (stake.Warning() is { } warning)
            {
                text.Append(CultureInfo.InvariantCulture, $"warning     {warning}\n");
            }
        }

        if (status.Tables is { } tables)
        {
            text.Append(CultureInfo.InvariantCulture, $"peers       {tables.Peers} of {tables.Capacity}, {tables.Prefixes} networks\n");
        }

        foreach (var problem in status.Problems)
        {
            text.Append("problem     ").Append(problem).Append('\n');
        }

        return text.ToString();
    }
}
