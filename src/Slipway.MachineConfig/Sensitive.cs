namespace Slipway.MachineConfig;

/// <summary>
/// Text that must not reach a log, a plan, a diff or an exception. The value always prints as <c>***</c>; only <see cref="Reveal"/> returns
/// the text.
/// </summary>
public sealed class Sensitive(string text) : IEquatable<Sensitive>
{
    /// <summary>Placeholder for a secret.</summary>
    public const string Mask = "***";

    private readonly string _text = text;

    /// <summary>Returns the secret. Use it only for network requests and for files with mode 0600.</summary>
    public string Reveal() => _text;

    public override string ToString() => Mask;

    public bool Equals(Sensitive? other) => other is not null && string.Equals(_text, other._text, StringComparison.Ordinal);

    public override bool Equals(object? obj) => Equals(obj as Sensitive);

    public override int GetHashCode() => string.GetHashCode(_text, StringComparison.Ordinal);
}
