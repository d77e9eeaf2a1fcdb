using System.Globalization;
using System.Net;

namespace Slipway.Probe;

/// <summary>
/// Parses a command line of the form COMMAND [TARGET] [--option value ...]. Commands read all their options first and then call
/// <see cref="End"/>.
/// </summary>
internal sealed class ProbeArguments
{
    private readonly Dictionary<string, string> _options = new(StringComparer.Ordinal);
    private readonly List<string> _words = [];

    /// <exception cref="ArgumentException">An option lacks its value.</exception>
    public ProbeArguments(IReadOnlyList<string> args)
    {
        for (var i = 0; i < args.Count; i++)
        {
            if (!args[i].StartsWith("--", StringComparison.Ordinal))
            {
                _words.Add(args[i]);
                continue;
            }

            _options[args[i]] = i + 1 < args.Count ? args[i + 1] : throw new ArgumentException($"{args[i]}: a value is missing");
            i++;
        }

        Key = ulong.TryParse(Text("--key") ?? "0", CultureInfo.InvariantCulture, out var key) ? key : throw Bad("--key", "a number");
    }

    public string Command => _words is [var command, ..] ? command : "";

    /// <summary>
    /// The key that the client and server share, which keeps unknown senders from using the server. Every command accepts it.
    /// </summary>
    public ulong Key { get; }

    /// <summary>The word after the command.</summary>
    public string Target => _words is [_, var target] ? target : throw new ArgumentException($"{Command}: expected one target");

    public IPEndPoint EndPoint => IPEndPoint.TryParse(Target, out var found) && found.Port > 0 ? found : throw Bad(Target, "ADDRESS:PORT");

    public string? Text(string option) => _options.Remove(option, out var value) ? value : null;

    public IPAddress? Address(string option) =>
        Text(option) is not { } text ? null
        : IPAddress.TryParse(text, out var address) ? address
        : throw Bad(option, "an address");

    /// <summary>Reads a numeric option and checks its bounds, which keep every run short.</summary>
    public int Number(string option, int otherwise, int least, int most) =>
        Text(option) is not { } text ? otherwise
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most ? number
        : throw Bad(option, $"a number from {least} to {most}");

    /// <summary>
    /// Rejects arguments that the command did not read, and sets an alarm that terminates the process five seconds after its time limit.
    /// </summary>
    /// <param name="seconds">The longest that the command may take.</param>
    public void End(int seconds, bool hasTarget = true)
    {
        if (_options.Count > 0)
        {
            throw new ArgumentException($"{Command}: unknown option {_options.Keys.First()}");
        }

        if (!hasTarget && _words.Count > 1)
        {
            throw new ArgumentException($"{Command}: unexpected '{_words[1]}'");
        }

        _ = Libc.EndAfter((uint)seconds + 5);
    }

    private static ArgumentException Bad(string what, string expected) => new($"{what}: expected {expected}");
}
