using CliWrap;
using CliWrap.Buffered;
using Slipway.Core.Timing;
using Slipway.Tests.Extension;

namespace Slipway.Tests.Architecture;

public sealed class ElapsedTimeAnalyzerTests
{
    private const string Source = """
        using System;

        class Waiter(TimeProvider time, Slipway.Core.Timing.Moment start, TimeSpan limit)
        {
            long Timestamp => time.GetTimestamp();
            bool Elapsed => time.GetElapsedTime(0) > limit;
            object Watch => System.Diagnostics.Stopwatch.StartNew();
            long Ticks => Environment.TickCount64;
            bool Compared => start.Age > limit;

            string Reported => $"{start.Age}";
            bool Cached => start.IsWithin(limit);
        }
        """;

    [Fact]
    public async Task The_compiler_refuses_elapsed_time_that_is_measured_by_hand()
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
                "-out:Slipway.Tests.dll",
                $"-lib:{Path.GetDirectoryName(typeof(object).Assembly.Location)}",
                "-reference:System.Private.CoreLib.dll,System.Runtime.dll",
                $"-reference:{typeof(Moment).Assembly.Location}",
                $"-analyzer:{AppContext.BaseDirectory}Slipway.Analyzers.dll",
                "Waiter.cs",
            ])
            .WithWorkingDirectory(folder.Path)
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);

        var errors = compiled.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal).ToList();
        Assert.All(errors, error => Assert.Contains("error SLIP001", error, StringComparison.Ordinal));
        Assert.Equal(["5", "6", "7", "8", "9"], errors.Select(error => error.Split('(', ',')[1]));
    }
}
