using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Slipway.Core.Planning;
using Slipway.Core.Validators;

namespace Slipway.Cli.Input;

/// <summary>This class reads and makes Solana keypairs in the form that solana-keygen writes.</summary>
internal static class Keypairs
{
    /// <summary>Tells whether the text has the form of a keypair, even of a damaged one.</summary>
    public static bool HasForm(string text) => ReadPublicKey(text) is not null;

    /// <returns>Null for a text of another form, and when the public key does not follow from the private one.</returns>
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
