using System.Diagnostics;
using System.Runtime.InteropServices;
using Slipway.FaultInjection;

const string Command = "dotnet run -c Release --project tests/Slipway.FaultInjection --";

SteppedClock.UseOneThread();
using var workstation = new Workstation { Screen = args is [.., "--screen"] ? Console.Out : null };

// Else the signal would only interrupt the command that is being played.
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Exit(130));
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Exit(143));

// The games with a validator and its spare have seeds of their own.
var hasPairs = args is ["--pairs", ..];
return await Task.Run(() =>
    args[(hasPairs ? 1 : 0)..] switch
    {
        ["--seeds", var text] when int.TryParse(text, out var count) && count > 0 => PlayAsync([.. Enumerable.Range(1, count)]),
        ["--seeds", var text, "--from", var from]
            when int.TryParse(text, out var count) && count > 0 && int.TryParse(from, out var first) => PlayAsync([
            .. Enumerable.Range(first, count),
        ]),
        ["--seeds", var text, "--and", .. var seeds] when int.TryParse(text, out var count) && count > 0 && AreNumbers(seeds) => PlayAsync([
            .. Enumerable.Range(1, count).Union(seeds.Select(int.Parse)),
        ]),
        ["--seed", var text, .. ([] or ["--screen"])] when int.TryParse(text, out var seed) => ReplayAsync(seed),
        ["--only", .. var seeds] when AreNumbers(seeds) => PlayAsync([.. seeds.Select(int.Parse)], isSample: true),
        ["--conditions"] => PlayScenesAsync(""),
        ["--conditions", var filter, .. ([] or ["--screen"])] => PlayScenesAsync(filter),
        _ => PrintUsageAsync(),
    }
);

static bool AreNumbers(string[] words) => words.All(word => int.TryParse(word, out _));

async Task<int> PlayAsync(int[] seeds, bool isSample = false)
{
    var count = seeds.Length;
    var operations = hasPairs
        ? PairScenario.Operations.Concat(PairScenario.Incidents)
        : Scenario.Operations.Concat(DaemonScenario.Operations);
    var (failed, successes) = (0, operations.Where(_ => !isSample).ToDictionary(operation => operation, _ => new List<int>()));
    var maxSteps = 0;
    foreach (var seed in seeds)
    {
        var story = await PlayOneAsync(seed);
        if (seed % 50 == 0 && !story.Lines.SequenceEqual((await PlayOneAsync(seed)).Lines))
        {
            story.Fault("it plays differently the second time");
        }

        if (story.Faults is [var fault, ..])
        {
            failed++;
            Console.WriteLine($"seed {seed}: {fault}\n    replay: {Command}{(hasPairs ? " --pairs" : "")} --seed {seed}");
            story.Lines.ForEach(line => Console.Error.WriteLine($"seed {seed}: {line}"));
        }

        maxSteps = Math.Max(maxSteps, story.RecoverySteps);
        story.Successes.FindAll(successes.ContainsKey).ForEach(operation => successes[operation].Add(seed));
    }

    foreach (var (operation, good) in successes)
    {
        var outcome = good is [var first, ..] ? $"succeeded {good.Count} times, first in seed {first}" : "NEVER succeeded";
        Console.WriteLine($"{operation}: {outcome}");
    }

    Console.WriteLine($"the longest recovery took {maxSteps} steps");
    using var process = Process.GetCurrentProcess();
    Console.WriteLine($"{count} seeds, {failed} failed, {process.TotalProcessorTime.TotalMilliseconds / count:0} ms of CPU each");
    return failed == 0 && successes.Values.All(good => good.Count > 0) ? 0 : 1;
}

async Task<int> PlayScenesAsync(string filter)
{
    var (scenes, failed) = (Scene.All.Where(scene => $"{scene}".Contains(filter, StringComparison.Ordinal)).ToList(), 0);
    foreach (var scene in scenes)
    {
        var story = await new ConditionScenario(scene, workstation).PlayAsync();
        if (story.Faults is [var fault, ..])
        {
            failed++;
            Console.WriteLine($"{scene}: {fault}\n    replay: {Command} --conditions '{scene}'");
        }

        story.Lines.FindAll(_ => scenes.Count == 1).ForEach(Console.WriteLine);
    }

    Console.WriteLine($"{scenes.Count} scenes, {failed} failed");
    return failed == 0 && scenes.Count > 0 ? 0 : 1;
}

Task<ScenarioLog> PlayOneAsync(int seed) =>
    hasPairs ? PlayPairAsync(seed)
    : seed % 4 == 0 ? new DaemonScenario(seed, workstation).PlayAsync()
    : new Scenario(seed, workstation).PlayAsync();

async Task<ScenarioLog> PlayPairAsync(int seed)
{
    var story = await new PairScenario(seed, workstation).PlayAsync();
    story.Append(await new PairScenario(seed, workstation).PlayUnattendedAsync(seed));
    return story;
}

async Task<int> ReplayAsync(int seed)
{
    var story = await PlayOneAsync(seed);
    story.Lines.ForEach(Console.WriteLine);
    return story.Faults.Count == 0 ? 0 : 1;
}

void Exit(int code)
{
    try
    {
        workstation.Dispose();
    }
    finally
    {
        Environment.Exit(code);
    }
}

static async Task<int> PrintUsageAsync()
{
    await Console.Error.WriteLineAsync(
        """
        usage: [--pairs] --seeds COUNT [--from NUMBER | --and NUMBER...]
               [--pairs] --only NUMBER...
               [--pairs] --seed NUMBER [--screen]
               --conditions [SCENE [--screen]]
        """
    );
    return 2;
}
