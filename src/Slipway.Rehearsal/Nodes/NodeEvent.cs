using Google.Protobuf;

namespace Slipway.Rehearsal.Nodes;

/// <param name="Number">Counts from 1 within a boot.</param>
/// <param name="ActorId">Actor id of the call that caused it; empty when none did.</param>
internal sealed record NodeEvent(long Number, DateTimeOffset At, string ActorId, IMessage Payload)
{
    private const string Digits = "0123456789abcdefghijklmnopqrstuv";

    /// <summary>In the form of Talos' ids (github.com/rs/xid): 96 bits that begin with the second, so that they sort by time.</summary>
    public string Id
    {
        get
        {
            var bits = (((UInt128)(uint)At.ToUnixTimeSeconds() << 64) | (UInt128)(ulong)Number) << 4;
            Span<char> text = stackalloc char[20];
            for (var i = text.Length - 1; i >= 0; i--, bits >>= 5)
            {
                text[i] = Digits[(int)(bits & 31)];
            }

            return new string(text);
        }
    }
}
