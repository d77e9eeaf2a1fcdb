namespace Slipway.MachineConfig.Schema;

/// <summary>Formats that the decoder of a scalar field accepts.</summary>
internal enum ScalarFormat
{
    /// <summary>Anything.</summary>
    Any,

    /// <summary>Text; numbers and booleans are text here too.</summary>
    Text,

    /// <summary>A whole number within <see cref="MergeType.Least"/> and <see cref="MergeType.Most"/>.</summary>
    Integer,

    /// <summary>True or false.</summary>
    Boolean,

    /// <summary>A Go duration such as <c>1m30s</c>.</summary>
    Duration,

    /// <summary>An IP address.</summary>
    Address,

    /// <summary><c>10.0.0.1:51820</c> or <c>[fd00::1]:51820</c>.</summary>
    AddressAndPort,

    /// <summary><c>10.0.0.0/8</c>.</summary>
    Prefix,

    /// <summary>Bytes in hexadecimal digits, such as a MAC address; colons are ignored.</summary>
    Hex,

    /// <summary>Bytes in base64.</summary>
    Base64,

    /// <summary>A URL.</summary>
    Url,

    /// <summary>A number of bytes, with or without a unit: <c>100GB</c>.</summary>
    ByteSize,

    /// <summary>A number of bytes, or a percentage.</summary>
    Size,

    /// <summary>A comparison with a number of bytes: <c>&gt;= 1TB</c>.</summary>
    SizeCondition,

    /// <summary>One port as a number, or several as <c>FROM-TO</c>.</summary>
    PortRange,

    /// <summary>One of <see cref="MergeType.Names"/>, case-insensitive.</summary>
    Name,
}
