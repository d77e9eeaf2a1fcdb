using Slipway.Agent.Running;

namespace Slipway.Agent.Commands;

/// <summary>Input of a command.</summary>
/// <param name="StatusFolder">Folder with the running agent's status files.</param>
/// <param name="Json">Print JSON instead of text.</param>
/// <param name="Argument">The command's positional argument, if it has one.</param>
internal sealed record CommandContext(
    AgentPaths Paths,
    string StatusFolder,
    bool Json,
    string? Argument,
    TextWriter Output,
    TextWriter Errors
);
