using System.Text.Json;

namespace Slipway.Agent;

/// <summary>Formats enum values for files and output: <c>GossipTag</c> becomes <c>gossip-tag</c>.</summary>
internal static class EnumNames
{
    public static string Format<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
