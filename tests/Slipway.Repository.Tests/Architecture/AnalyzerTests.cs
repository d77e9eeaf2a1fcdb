using CliWrap;
using CliWrap.Buffered;
using Slipway.Core.Timing;

namespace Slipway.Repository.Tests.Architecture;

public sealed class AnalyzerTests
{
    /// <summary>Each line that must be rejected ends with the ID of its rule.</summary>
    private const string Source = """
        using System;
        using System.Threading.Tasks;

        class Waiter(TimeProvider time, Slipway.Core.Timing.Moment start, TimeSpan limit)
        {
            long Timestamp => time.GetTimestamp(); // SLIP001
            bool Elapsed => time.GetElapsedTime(0) > limit; // SLIP001
            object Watch => System.Diagnostics.Stopwatch.StartNew(); // SLIP001
            long Ticks => Environment.TickCount64; // SLIP001
            bool Compared => start.Age > limit; // SLIP001

            string Reported => $"{start.Age}";
            bool Cached => start.IsWithin(limit);
        }

        record Statements(int Count)
        {
            async Task RunAsync(bool flag, int a, int b, (int, int) pair, Task work)
            {
                var (c, d) = (a, b); // SLIP002
                (a, b) = (c, d); // SLIP002
                (a, b) = (b, c); // SLIP002
                (a, var e) = (b, a); // SLIP002
                a = flag ? b : a; // SLIP003
                a = flag ? a : b; // SLIP003
                a = flag ? b : (c > d ? a : e); // SLIP003
                await (flag ? work : Task.CompletedTask); // SLIP004
                await (flag ? ValueTask.CompletedTask : new ValueTask(work)); // SLIP004

                (a, b) = (b!, a);
                (a, b) = pair;
                pair = (a, b);
                a = flag ? a + 1 : b;
                _ = this with { Count = flag ? a : Count };
                await (flag ? work : Task.Delay(1));
            }
        }
        """;

    [Fact]
    public async Task The_compiler_rejects_hand_measured_time_and_packed_statements()
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder["Waiter.cs"], Source, TestContext.Current.CancellationToken);

        var compiled = await CliWrap
            .Cli.Wrap("dotnet")
            .WithArguments([
                (string)AppContext.GetData("Slipway.Tests.Compiler")!,
                "-nologo",
                "-target:library",
                // An assembly of this name sees the internal types.
                "-out:Slipway.Repository.Tests.dll",
                $"-lib:{Path.GetDirectoryName(typeof(object).Assembly.Location)}",
                "-reference:System.Private.CoreLib.dll,System.Runtime.dll",
                $"-reference:{typeof(Moment).Assembly.Location}",
                $"-analyzer:{AppContext.BaseDirectory}Slipway.Analyzers.dll",
                "Waiter.cs",
            ])
            .WithWorkingDirectory(folder.Path)
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

        var expected = Source
            .Split('\n')
            .Index()
            .Where(line => line.Item.Contains("// ", StringComparison.Ordinal))
            .Select(line => $"line {line.Index + 1}: error {line.Item.Split("// ")[1]}");
        var reported = compiled
            .StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(error => $"line {error.Split('(', ',')[1]}:{error.Split(':')[1]}");
        Assert.Equal(expected.Order(StringComparer.Ordinal), reported.Order(StringComparer.Ordinal));
    }
}
