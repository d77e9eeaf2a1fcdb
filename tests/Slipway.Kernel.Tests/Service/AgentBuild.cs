using System.Diagnostics;

namespace Slipway.Kernel.Tests.Service;

/// <summary>Agent and filter, built from the sources of this checkout.</summary>
internal sealed class AgentBuild
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(15);
    private static readonly Lazy<AgentBuild> s_checkout = new(InCheckout);

    private AgentBuild(string folder)
    {
        Folder = folder;
    }

    public string Folder { get; }

    public string Agent => Path.Combine(Folder, "artifacts/agent/xdp-agent");

    public string XdpObject => Path.Combine(Folder, "artifacts/bpf/solana_xdp.bpf.o");

    /// <summary>The build that all tests run. It is made again only when a source is newer.</summary>
    public static AgentBuild Checkout => s_checkout.Value;

    private static AgentBuild InCheckout()
    {
        var checkout = new AgentBuild(Root());
        checkout.Run("bash", "-ec", ". .ci/prepare.sh; . .ci/machines.sh; prepare_agent");
        return checkout;
    }

    private void Run(string program, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // What the test runner was told is not for the compiler that is started here.
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        var ended = process.WaitForExit(s_patience);
        if (!ended)
        {
            process.Kill(entireProcessTree: true);
        }

        Assert.True(
            ended && process.ExitCode == 0,
            $"{program} {string.Join(' ', arguments)} in {Folder} did not do: {output.Result}{errors.Result}"
        );
    }

    public static string Root()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Bootstrap.sln")))
        {
            folder = folder.Parent ?? throw new InvalidOperationException("Bootstrap.sln is in no folder above the tests");
        }

        return folder.FullName;
    }
}
