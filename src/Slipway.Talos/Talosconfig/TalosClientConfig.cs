using System.Globalization;

namespace Slipway.Talos.Talosconfig;

/// <summary>A talosconfig: contexts by name, and the current one.</summary>
public sealed record TalosClientConfig
{
    /// <summary>Name of the current context, or null.</summary>
    public string? Context { get; init; }

    /// <summary>The contexts, in file order.</summary>
    public IReadOnlyList<KeyValuePair<string, TalosContext>> Contexts { get; init; } = [];

    public TalosContext? Find(string name) => Contexts.FirstOrDefault(pair => pair.Key == name).Value;

    /// <summary>
    /// Adds the contexts of another talosconfig. As in talosctl, duplicate names get a number (<c>prod-1</c>), and the other's current
    /// context becomes the current one.
    /// </summary>
    public TalosClientConfig Merge(TalosClientConfig other)
    {
        var contexts = Contexts.ToList();
        var current = Context;
        foreach (var (name, context) in other.Contexts)
        {
            var free = FreeName(name, contexts);
            contexts.Add(new(free, context));
            if (name == other.Context)
            {
                current = free;
            }
        }

        return new TalosClientConfig { Context = current, Contexts = contexts };
    }

    private static string FreeName(string name, List<KeyValuePair<string, TalosContext>> taken)
    {
        var free = name;
        for (var number = 1; taken.Any(pair => pair.Key == free); number++)
        {
            free = string.Create(CultureInfo.InvariantCulture, $"{name}-{number}");
        }

        return free;
    }
}
