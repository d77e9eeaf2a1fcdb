using System.Diagnostics;

namespace Slipway.Testing;

/// <summary>
/// Makes files that a test will run. Another process writes them, because a program that a parallel test starts shares this process's
/// descriptors for a moment, and Linux refuses to run a file that is open for writing ("Text file busy").
/// </summary>
internal static class Executables
{
    /// <returns>The path.</returns>
    public static string Write(string path, string script)
    {
        Run(["sh", "-c", "cat >\"$0\" && chmod 700 \"$0\"", path], script);
        return path;
    }

    /// <summary>Copies a file, or a folder with all that is in it.</summary>
    public static void Copy(string from, string to) => Run(["cp", "--recursive", "--dereference", "--no-target-directory", from, to], "");

    private static void Run(string[] command, string input)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true })!;
        process.StandardInput.Write(input);
        process.StandardInput.Close();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{string.Join(' ', command)} ended with {process.ExitCode}");
    }
}
