using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Slipway.Benchmarks.Measuring;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Serve;

/// <summary>A rehearsed cluster and a 'slipway serve' with its default interval, each in its own process.</summary>
internal sealed class WatchedCluster(string program) : IAsyncDisposable
{
    private const string Checks = "slipway_checks_total";

    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-serve-").FullName;
    private readonly HttpClient _http = new();
    private readonly List<Process> _processes = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private string Spec => Path.Combine(_folder, "cluster.yaml");

    private string State => Path.Combine(_folder, ".slipway", "rehearsal");

    public async Task StartAsync(int nodes, int validators, string? chart, CancellationToken cancellationToken)
    {
        string[] realChart = chart is null ? [] : ["--chart", Path.GetFullPath(chart)];
        var running = Enumerable.Range(1, validators).Select(worker => $"--fault=misconfig:validator-leads@w{worker}");
        var rehearsal = Start(["rehearse", "--keep", "--dir", _folder, "--workers", $"{nodes - 3}", .. realChart, .. running]);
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

    public async Task<(TimeSpan Time, TimeSpan Cpu, long Bytes, long PeakBytes, double Checks)> ReadTotalsAsync(
        CancellationToken cancellationToken
    )
    {
        var checks = await ReadAsync(Checks, cancellationToken);
        var daemon = _processes[^1];
        daemon.Refresh();
        return (_clock.Elapsed, daemon.TotalProcessorTime, daemon.WorkingSet64, daemon.PeakWorkingSet64, checks);
    }

    /// <summary>Returns when no check has ended for 10 seconds.</summary>
    public async Task WaitForQuietAsync(CancellationToken cancellationToken)
    {
        for (double before = -1, now = 0; now == 0 || now != before; )
        {
            await Task.Delay(TimeSpan.FromSeconds(10), cancellationToken);
            (before, now) = (now, await ReadAsync(Checks, cancellationToken));
        }
    }

    /// <summary>Scrapes as Prometheus does; the scrapes count as the daemon's work.</summary>
    public async Task ScrapeUntilAsync(TimeSpan end, CancellationToken cancellationToken)
    {
        while (end - _clock.Elapsed is var left && left > TimeSpan.Zero)
        {
            await Task.Delay(TimeSpan.FromSeconds(Math.Min(15, left.TotalSeconds)), cancellationToken);
            if (
                await ReadAsync("slipway_broken_watches", cancellationToken)
                    + await ReadAsync("slipway_failed_checks_total", cancellationToken)
                > 0
            )
            {
                throw new InvalidOperationException("the daemon does not see the whole cluster, so its figures mean nothing");
            }
        }
    }

    /// <summary>Time from the start of an edit until the metrics show more differences of this kind.</summary>
    public async Task<TimeSpan> MeasureEditAsync(string kind, Action edit, CancellationToken cancellationToken)
    {
        var metric = $"slipway_drift{{kind=\"{kind}\"}}";
        var (before, started) = (await ReadAsync(metric, cancellationToken), _clock.Elapsed);
        edit();
        while (await ReadAsync(metric, cancellationToken) <= before)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
            if (_clock.Elapsed - started > TimeSpan.FromMinutes(3))
            {
                throw new InvalidOperationException($"{metric} stayed at {before} for 3 minutes");
            }
        }

        return _clock.Elapsed - started;
    }

    public void EditObject() =>
        Programs.Run(
            Environment.GetEnvironmentVariable("SLIPWAY_KUBECTL") ?? ".tools/bin/kubectl",
            [$"--kubeconfig={State}/kubeconfig", "-n", "kube-system", "patch", "cm/cilium-config", "-p", "data: {enable-policy: never}"]
        );

    public void EditNode()
    {
        var address = File.ReadLines(Spec).Last(line => line.Contains(" address: ", StringComparison.Ordinal)).Split(' ')[^1];
        Programs.Run(
            Environment.GetEnvironmentVariable("SLIPWAY_TALOSCTL") ?? ".tools/bin/talosctl",
            [$"--talosconfig={State}/talosconfig", "-e", address, "-n", address, "patch", "mc", "-p", "machine: {nodeLabels: {rack: r7}}"]
        );
    }

    /// <summary>By a rename, as editors save.</summary>
    public void EditSpec()
    {
        File.WriteAllText($"{Spec}.new", File.ReadAllText(Spec).Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal));
        File.Move($"{Spec}.new", Spec, overwrite: true);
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

    /// <summary>0 for a metric that is absent.</summary>
    private async Task<double> ReadAsync(string metric, CancellationToken cancellationToken) =>
        (await _http.GetStringAsync("metrics", cancellationToken))
            .Split('\n')
            .Where(line => line.StartsWith($"{metric} ", StringComparison.Ordinal))
            .Sum(line => double.Parse(line[metric.Length..], CultureInfo.InvariantCulture));
}
