using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slipway.Benchmarks.Measuring;
using Slipway.Kernel.Tests.Machine;

namespace Slipway.Benchmarks.Serve;

/// <summary>A rehearsed cluster and a 'slipway serve' with its default interval, each in its own process.</summary>
internal sealed class WatchedCluster(string program) : IAsyncDisposable
{
    private const string LastCheck = "slipway_last_check_timestamp_seconds";

    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-serve-").FullName;
    private readonly HttpClient _http = new();
    private readonly List<Process> _processes = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private string _lastCheck = "0";

    private string Spec => Path.Combine(_folder, "cluster.yaml");

    public async Task StartAsync(int nodes, string? chart, CancellationToken cancellationToken)
    {
        string[] realChart = chart is null ? [] : ["--chart", Path.GetFullPath(chart)];
        var rehearsal = Start(["rehearse", "--keep", "--dir", _folder, "--workers", $"{nodes - 3}", .. realChart]);
        for (var last = ""; !last.Contains("Ctrl-C", StringComparison.Ordinal); )
        {
            last = await rehearsal.StandardError.ReadLineAsync(cancellationToken)
                ?? throw new InvalidOperationException($"the rehearsal ended: {last}");
        }

        using (var free = new TcpListener(IPAddress.Loopback, 0))
        {
            free.Start();
            _http.BaseAddress = new Uri($"http://{free.LocalEndpoint}");
        }

        Start(["serve", "-f", Spec, "--listen", _http.BaseAddress.Authority]);
    }

    /// <summary>CPU time of one 'slipway status', which a user would run from cron instead.</summary>
    public TimeSpan MeasureStatus()
    {
        var before = ProcessFigures.Now().ChildrenCpu;
        // Fails unless the cluster matches its spec.
        Programs.Run(program, "status", "-f", Spec, "--detailed-exitcode");
        return ProcessFigures.Now().ChildrenCpu - before;
    }

    /// <summary>Returns the daemon's totals at the end of its next successful check.</summary>
    public async Task<(TimeSpan Time, TimeSpan Cpu, long PeakBytes)> WaitForCheckAsync(CancellationToken cancellationToken)
    {
        _lastCheck = await WaitForChangeAsync(LastCheck, _lastCheck, cancellationToken);
        var daemon = _processes[^1];
        daemon.Refresh();
        return (_clock.Elapsed, daemon.TotalProcessorTime, daemon.PeakWorkingSet64);
    }

    /// <summary>Time from an edit with kubectl until the metrics show it.</summary>
    public async Task<TimeSpan> MeasureEditAsync(CancellationToken cancellationToken)
    {
        var started = _clock.Elapsed;
        var kubectl = Environment.GetEnvironmentVariable("SLIPWAY_KUBECTL") ?? ".tools/bin/kubectl";
        var access = $"--kubeconfig={_folder}/.slipway/rehearsal/kubeconfig";
        Programs.Run(kubectl, access, "-n", "kube-system", "patch", "cm/cilium-config", "-p", "data: {enable-policy: never}");
        await WaitForChangeAsync("slipway_drift{kind=\"edited\"}", "0", cancellationToken);
        return _clock.Elapsed - started;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private Process Start(string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.TryAdd("SLIPWAY_HELM", Path.GetFullPath(".tools/bin/helm"));
        _processes.Add(Process.Start(start)!);
        _processes[^1].BeginOutputReadLine();
        return _processes[^1];
    }

    /// <summary>Scrapes more often than Prometheus does; the scrapes count as the daemon's work.</summary>
    private async Task<string> WaitForChangeAsync(string metric, string before, CancellationToken cancellationToken)
    {
        for (var limit = _clock.Elapsed + TimeSpan.FromMinutes(3); _clock.Elapsed < limit; )
        {
            await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
            var lines = (await _http.GetStringAsync("metrics", cancellationToken)).Split('\n');
            if (lines.FirstOrDefault(line => line.StartsWith(metric, StringComparison.Ordinal))?.Split(' ')[^1] is { } now && now != before)
            {
                return now;
            }
        }

        throw new InvalidOperationException($"{metric} stayed at {before} for 3 minutes");
    }
}
