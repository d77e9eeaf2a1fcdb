using System.Globalization;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Agents;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>The home that a rehearsal gives a real agent, with a program in it that only waits.</summary>
public sealed class NodeAgentTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    [Fact]
    public void A_Ctrl_C_that_reaches_the_whole_terminal_leaves_no_agent_behind()
    {
        Root.Require();
        var folder = Directory.CreateTempSubdirectory("slipway-home-").FullName;
        var (program, told) = (Path.Combine(folder, "waiting"), Path.Combine(folder, "pids"));
        Executables.Write(program, $"#!/bin/sh\necho $$ $PPID > {told}.new\nmv {told}.new {told}\nexec sleep 600\n");
        using (new NodeAgent(new AgentProgram { Agent = program, Filter = "/none" }, Path.Combine(folder, "node"), ["eth0"], config: null))
        {
            Assert.True(SpinWait.SpinUntil(() => File.Exists(told), s_limit));
            var ids = File.ReadAllText(told).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

            // As a terminal does.
            Programs.Run("kill", ["-INT", .. ids]);

            Assert.True(Runs(ids[0]));
        }

        Assert.False(Runs(File.ReadAllText(told).Split(' ')[0]));
        Directory.Delete(folder, recursive: true);
    }

    private static bool Runs(string id) => Directory.Exists($"/proc/{int.Parse(id, CultureInfo.InvariantCulture)}");
}
