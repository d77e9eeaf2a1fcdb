namespace Slipway.Cli.Reporting;

public enum ProgressMode
{
    /// <summary>Live view on a terminal, otherwise plain lines.</summary>
    Auto,
    Plain,

    /// <summary>One JSON object per line on standard output.</summary>
    Json,
    None,
}
