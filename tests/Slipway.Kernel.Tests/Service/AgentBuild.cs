using System.Diagnostics;

namespace Slipway.Kernel.Tests.Service;

/// <summary>Agent and filter, built from the sources of this checkout.</summary>
internal sealed class AgentBuild
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(15);
    private static readonly Lazy<AgentBuild> s_checkout = new(() => new());

    private readonly string _folder = Root();

    private AgentBuild() => Build();

    public string Agent => Path.Combine(_folder, "artifacts/agent/xdp-agent");

    public string XdpObject => Path.Combine(_folder, "artifacts/bpf/solana_xdp.bpf.o");

    /// <summary>The build that all tests run. It is made again only when a source is newer.</summary>
    public static AgentBuild Checkout => s_checkout.Value;

    private void Build()
    {
        var start = new ProcessStartInfo("bash", ["-ec", ". .ci/prepare.sh; . .ci/machines.sh; prepare_agent"])
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        var ended = process.WaitForExit(s_patience);
        if (!ended)
        {
            process.Kill(entireProcessTree: true);
        }

        Assert.True(ended && process.ExitCode == 0, $"the agent could not be built: {output.Result}{errors.Result}");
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
