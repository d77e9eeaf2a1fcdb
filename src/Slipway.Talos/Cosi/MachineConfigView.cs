using System.Text;
using Google.Protobuf;
using Slipway.Core.Failures;
using Slipway.MachineConfig;
using YamlDotNet.Core;

namespace Slipway.Talos.Cosi;

/// <summary>
/// Extracts the machine config from its resource. Field 1 of the protobuf spec is the text as it was submitted, including comments. The
/// YAML spec is a string that contains the config, or in old Talos versions the config itself.
/// </summary>
public static class MachineConfigView
{
    private const int YamlMarshalled = 1;

    /// <summary>Returns the text of all config documents.</summary>
    /// <exception cref="SlipwayException">Unknown: neither form can be read.</exception>
    public static Sensitive Parse(CosiResource resource)
    {
        try
        {
            if (FromProto(resource.ProtoSpec) is { } text)
            {
                return new Sensitive(text);
            }
        }
        catch (Exception error) when (error is InvalidProtocolBufferException or DecoderFallbackException)
        {
            throw new SlipwayException(FailureReason.Unknown, $"cannot parse the node's resource {resource}")
            {
                Found = "damaged protobuf",
            };
        }

        return new Sensitive(IsScalar(resource.Yaml) ? resource.Text() ?? "" : resource.Yaml);
    }

    private static string? FromProto(ReadOnlyMemory<byte> spec)
    {
        var input = new CodedInputStream(spec.ToArray());
        while (input.ReadTag() is not 0 and var tag)
        {
            if (
                WireFormat.GetTagFieldNumber(tag) == YamlMarshalled
                && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited
            )
            {
                return new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true).GetString(
                    input.ReadBytes().Span
                );
            }

            input.SkipLastField();
        }

        return null;
    }

    private static bool IsScalar(string yaml)
    {
        try
        {
            var parser = new Parser(new StringReader(yaml));
            while (parser.MoveNext())
            {
                switch (parser.Current)
                {
                    case YamlDotNet.Core.Events.Scalar:
                        return true;
                    case YamlDotNet.Core.Events.MappingStart or YamlDotNet.Core.Events.SequenceStart:
                        return false;
                }
            }
        }
        catch (YamlException)
        {
            // Return the text unchanged; the config parser reports errors with their position.
        }

        return false;
    }
}
