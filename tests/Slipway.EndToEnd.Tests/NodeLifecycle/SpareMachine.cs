using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

/// <summary>A cluster whose last machine is blank and in no spec.</summary>
internal static class SpareMachine
{
    public static async Task<Lab> StartAsync(int controlPlanes, int workers, CancellationToken cancellationToken)
    {
        var lab = await Lab.StartAsync(controlPlanes, workers + 1, cancellationToken);
        var last = $"- name: w{workers + 1}\n";
        await lab.ChangeSpecAsync(spec => spec[..spec.IndexOf(last, StringComparison.Ordinal)], cancellationToken);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        return lab;
    }
}
