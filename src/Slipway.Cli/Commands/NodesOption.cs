using System.CommandLine;

namespace Slipway.Cli.Commands;

/// <summary>The repeatable <c>--node</c>, which limits a command to some nodes.</summary>
internal sealed class NodesOption : Option<string[]>
{
    public NodesOption(string description)
        : base("--node", "-n")
    {
        Description = description;
        HelpName = "name";
    }
}
