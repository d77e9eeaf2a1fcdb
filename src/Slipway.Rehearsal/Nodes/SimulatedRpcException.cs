namespace Slipway.Rehearsal.Nodes;

/// <summary>The gRPC status codes with which a node rejects a call.</summary>
internal enum RefusalCode
{
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    AlreadyExists = 6,
    PermissionDenied = 7,
    FailedPrecondition = 9,
    Unimplemented = 12,
    Internal = 13,
    Unavailable = 14,
}

/// <summary>The error with which a node rejects a call.</summary>
internal sealed class SimulatedRpcException(RefusalCode code, string text) : Exception(text)
{
    public RefusalCode Code { get; } = code;

    public static SimulatedRpcException NotServed(string text) => new(RefusalCode.Unimplemented, text);

    public static SimulatedRpcException NotAuthorized() => new(RefusalCode.PermissionDenied, "not authorized");

    public static SimulatedRpcException NotNow(string text) => new(RefusalCode.FailedPrecondition, text);
}
