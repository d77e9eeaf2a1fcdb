using Slipway.Core.Installers;

namespace Slipway.Core.Ports;

/// <summary>Builds the installer images for which <see cref="NodeImage.IsBuiltByUp"/> is true.</summary>
internal interface IInstallerBuilder
{
    /// <summary>
    /// Checks that this machine has the programs and files for the build, without starting a process or using the network.
    /// </summary>
    /// <exception cref="SlipwayException">Preflight: a required program or file is missing.</exception>
    void Check(ClusterSpec spec, NodeImage image);

    /// <summary>Writes <see cref="NodeImage.Archive"/>. The file appears only when it is complete.</summary>
    Task BuildAsync(ClusterSpec spec, NodeImage image, CancellationToken cancellationToken);
}
