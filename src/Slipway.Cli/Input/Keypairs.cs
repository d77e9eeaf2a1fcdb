using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Slipway.Core.Planning;
using Slipway.Core.Validators;

namespace Slipway.Cli.Input;

/// <summary>Parses and generates Solana keypairs in solana-keygen's format.</summary>
internal static class Keypairs
{
    /// <summary>Whether the text has the format of a keypair, even if its keys do not match.</summary>
    public static bool HasForm(string text) => ReadPublicKey(text) is not null;

    /// <returns>Null if the text is not a keypair, or its public key does not match its private key.</returns>
    public static Keypair? Parse(string text)
    {
        if (ReadPublicKey(text) is not { } claimed)
        {
            return null;
        }

        var numbers = text.Trim()[1..^1].Split(',').Take(Ed25519.SecretKeySize);
        var derived = Derive([.. numbers.Select(number => byte.Parse(number, CultureInfo.InvariantCulture))]);
        return derived.PublicKey == claimed ? derived : null;
    }

    public static Keypair Generate() => Derive(RandomNumberGenerator.GetBytes(Ed25519.SecretKeySize));

    private static Keypair Derive(byte[] privateKey)
    {
        var publicKey = new byte[Ed25519.PublicKeySize];
        Ed25519.GeneratePublicKey(privateKey, 0, publicKey, 0);
        var json = $"[{string.Join(',', privateKey.Concat(publicKey))}]";
        return new(ReadPublicKey(json)!, new(json));
    }

    private static string? ReadPublicKey(string text) => IdentityFile.ReadPublicKey(Convert.ToBase64String(Encoding.UTF8.GetBytes(text)));
}
