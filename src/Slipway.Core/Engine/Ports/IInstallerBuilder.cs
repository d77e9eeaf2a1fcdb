using Slipway.Core.Installers;

namespace Slipway.Core.Ports;

/// <summary>Builds the installers that are <see cref="NodeImage.IsBuiltByUp"/>.</summary>
internal interface IInstallerBuilder
{
    /// <summary>Checks that this machine has the programs and files for the build. Starts and contacts nothing.</summary>
    /// <exception cref="SlipwayException">Preflight: one of them is missing.</exception>
    void Check(ClusterSpec spec, NodeImage image);

    /// <summary>Writes <see cref="NodeImage.Archive"/>. The file appears only when it is complete.</summary>
    Task BuildAsync(ClusterSpec spec, NodeImage image, CancellationToken cancellationToken);
}
