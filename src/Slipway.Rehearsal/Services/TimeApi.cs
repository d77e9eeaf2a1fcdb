using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Time;

namespace Slipway.Rehearsal.Services;

internal sealed class TimeApi : TimeService.TimeServiceBase
{
    public override Task<TimeResponse> Time(Empty request, ServerCallContext context) =>
        Task.FromResult(Answer("time.cloudflare.com", context));

    public override Task<TimeResponse> TimeCheck(TimeRequest request, ServerCallContext context) =>
        Task.FromResult(Answer(request.Server, context));

    private static TimeResponse Answer(string server, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var now = node.Simulation.Clock.GetUtcNow();
        if (node.Has(Misconfiguration.ClockHoursOff))
        {
            // If the NTP server is unreachable, the call fails without returning the node's own time (Talos: v1alpha1_time.go).
            throw new RpcException(new Status(StatusCode.Unknown, $"error querying NTP server \"{server}\": read udp: i/o timeout"));
        }

        var local = Timestamp.FromDateTimeOffset(now + node.ClockError);
        return new TimeResponse
        {
            Messages =
            {
                new Time
                {
                    Server = server,
                    Localtime = local,
                    Remotetime = Timestamp.FromDateTimeOffset(now),
                },
            },
        };
    }
}
