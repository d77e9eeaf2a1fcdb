using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>The stages at which a check runs.</summary>
[Flags]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CheckStages
{
    None = 0,

    /// <summary>
    /// The machine is in maintenance mode, and a run is about to install it. Resources and disks can be read, and from Talos 1.13 on also
    /// directory listings, but no file contents.
    /// </summary>
    BlankMachine = 1,

    /// <summary>A run is about to change a configured node. Checks at this stage must not report problems that the run will fix.</summary>
    BeforeChange = 2,

    /// <summary>The node is running and is checked outside of a run.</summary>
    LiveNode = 4,

    /// <summary>
    /// A run has just installed the machine, and no workload runs on it yet. Covers the facts that maintenance mode does not expose.
    /// </summary>
    AfterInstall = 8,

    /// <summary>The final checks at the end of a run.</summary>
    AfterRun = 16,

    /// <summary>The stages at which the node is in service.</summary>
    Running = LiveNode | AfterRun,

    Always = BlankMachine | BeforeChange | AfterInstall | Running,
}
