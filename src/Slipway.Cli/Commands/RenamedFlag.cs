using System.CommandLine;

namespace Slipway.Cli.Commands;

/// <summary>A flag's previous name. It stays supported permanently, is hidden from help, and prints a hint when used.</summary>
internal sealed class RenamedFlag : Option<bool>
{
    private readonly Option<bool> _flag;

    public RenamedFlag(string formerName, Option<bool> flag)
        : base(formerName)
    {
        _flag = flag;
        Description = $"previous name of {flag.Name}";
        Hidden = true;
    }

    /// <summary>True when the flag was given by either name.</summary>
    public bool IsSet(CommandContext context)
    {
        if (context.Get(this))
        {
            context.Output.Hint($"{Name} is now called {_flag.Name}; the old name keeps working");
        }

        return context.Get(_flag) || context.Get(this);
    }
}
