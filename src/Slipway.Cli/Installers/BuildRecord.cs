using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Files;

namespace Slipway.Cli.Installers;

/// <summary>
/// Records, in a file beside an installer, which inputs it was built from. The imager's output differs with every build, and nodes are
/// upgraded whenever the installer's digest changes, so an installer with unchanged inputs must not be rebuilt.
/// </summary>
/// <param name="installer">Path of the installer.</param>
/// <param name="inputs">Checksum of the inputs that a build would use now.</param>
internal sealed class BuildRecord(string installer, string inputs)
{
    private readonly string _path = $"{installer}.inputs";

    /// <summary>
    /// Creates the record for a build. Local files are identified by their content, and registry images by their reference.
    /// </summary>
    /// <param name="keys">Folder of the Secure Boot keys.</param>
    public static BuildRecord Create(string installer, Imager imager, InstallerRequest request, string keys)
    {
        List<string> inputs = [request.ProfileText(HashExtension, keys: "")];
        if (!imager.IsEngine)
        {
            inputs.Add(HashFile(imager.Program));
        }

        if (request.Image.SecureBoot)
        {
            inputs.AddRange(InstallerRequest.SecureBootFiles.Select(name => HashFile(Path.Combine(keys, name))));
        }

        return new BuildRecord(installer, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', inputs)))));
    }

    /// <summary>True if the installer was built from these inputs and has not been modified since.</summary>
    public bool IsUpToDate() => File.Exists(installer) && File.Exists(_path) && RegularFile.ReadText(_path) == Format();

    public void Write() => UserFiles.Write(_path, Format());

    private string Format() => $"inputs: sha256:{inputs}\ninstaller: sha256:{HashFile(installer)}\n";

    /// <summary>
    /// Hashes an extension. For an OCI layout, hashing the index is enough, because it references all other files by digest.
    /// </summary>
    private static string HashExtension(ExtensionSource extension) =>
        HashFile(Directory.Exists(extension.Place) ? Path.Combine(extension.Place, "index.json") : extension.Place);

    private static string HashFile(string path)
    {
        try
        {
            using var file = RegularFile.Open(path);
            return Convert.ToHexStringLower(SHA256.HashData(file));
        }
        catch (UnauthorizedAccessException)
        {
            // The imager's container runs as root, so it can sign with keys that this user cannot read.
            return $"modified {File.GetLastWriteTimeUtc(path):O}";
        }
    }
}
