namespace Slipway.Talos.Talosconfig;

/// <summary>Paths where talosctl searches its config (Talos: pkg/machinery/client/config/path.go).</summary>
public static class TalosconfigPaths
{
    /// <summary>The talosconfig path in a pod with a Talos service account. This file is never written.</summary>
    public const string InPod = "/var/run/secrets/talos.dev/config";

    /// <summary>Lists the candidate paths in order of priority. If the user gave a path, it is the only candidate.</summary>
    /// <param name="asked">The value of --talosconfig, or null.</param>
    /// <param name="environment">Reads an environment variable.</param>
    /// <param name="home">The user's home folder.</param>
    public static IReadOnlyList<string> Candidates(string? asked, Func<string, string?> environment, string home)
    {
        if (!string.IsNullOrEmpty(asked))
        {
            return [asked];
        }

        if (environment("TALOSCONFIG") is { Length: > 0 } named)
        {
            return [named, InPod];
        }

        // Ignore a relative TALOS_HOME, as talosctl does.
        var folder =
            environment("TALOS_HOME") is { } talosHome && Path.IsPathFullyQualified(talosHome) ? talosHome : Path.Combine(home, ".talos");
        return [Path.Combine(folder, "config"), InPod];
    }

    /// <summary>The first existing path, or null.</summary>
    public static string? Find(string? asked, Func<string, string?> environment, string home) =>
        Candidates(asked, environment, home).FirstOrDefault(File.Exists);
}
