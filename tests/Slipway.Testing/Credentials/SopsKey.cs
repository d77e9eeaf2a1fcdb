using System.Buffers.Binary;
using System.Security.Cryptography;
using CliWrap.Buffered;
using Slipway.Kubernetes;

namespace Slipway.Testing.Credentials;

/// <summary>The real sops with an SSH key that is made for one test, outside the folders under test.</summary>
internal sealed class SopsKey : IDisposable
{
    /// <summary>The usual rule beside Flux, which is meant for Kubernetes' Secrets.</summary>
    public const string FluxRule = "encrypted_regex: '^(data|stringData)$'";

    private readonly string _home = Directory.CreateTempSubdirectory("slipway-sops-").FullName;
    private readonly string _recipient;

    public SopsKey()
    {
        using var rsa = RSA.Create(2048);
        var key = rsa.ExportParameters(includePrivateParameters: false);
        _recipient = Convert.ToBase64String([.. SshField([.. "ssh-rsa"u8]), .. SshField(key.Exponent!), .. SshField([0, .. key.Modulus!])]);
        File.WriteAllText($"{_home}/key", rsa.ExportRSAPrivateKeyPem());
        var real = ToolLocator.Find("sops", "SLIPWAY_SOPS", Environment.GetEnvironmentVariable, AppContext.BaseDirectory)
            ?? throw new FileNotFoundException("no sops: set SLIPWAY_SOPS, or put it on the PATH");
        // Tests share the variables of their process, so a script gives sops the key.
        Program = Executables.Write(
            $"{_home}/sops",
            $"""
            #!/bin/sh
            export HOME='{_home}' SOPS_AGE_SSH_PRIVATE_KEY_FILE='{_home}/key'
            echo "$1" >> '{_home}/calls'
            exec '{real}' "$@"
            """
        );
    }

    public string Program { get; }

    /// <summary>How often Slipway has had a file decrypted.</summary>
    public int Decryptions => File.ReadLines($"{_home}/calls").Count(line => line == "--decrypt");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    public void Lose() => File.Delete($"{_home}/key");

    public void WriteRule(string folder, string settings = "") =>
        File.WriteAllText(Path.Combine(folder, ".sops.yaml"), $"creation_rules:\n- age: ssh-rsa {_recipient}\n  {settings}\n");

    /// <summary>Runs a line of bash that may call sops, and fails unless it ends with 0.</summary>
    public async Task<string> ShellAsync(string folder, string line)
    {
        var result = await CliWrap
            .Cli.Wrap("bash")
            .WithWorkingDirectory(folder)
            .WithArguments(["-ec", $"PATH='{_home}':$PATH; {line}"])
            .ExecuteBufferedAsync(TestContext.Current.CancellationToken);
        return result.StandardOutput;
    }

    private static byte[] SshField(byte[] value)
    {
        byte[] field = [0, 0, 0, 0, .. value];
        BinaryPrimitives.WriteInt32BigEndian(field, value.Length);
        return field;
    }
}
