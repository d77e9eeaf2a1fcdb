using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Talos.Wire.Storage;

namespace Slipway.Integration.Tests.Talos.Server;

internal sealed class FakeStorage(ScriptedNode node) : StorageService.StorageServiceBase
{
    public override Task<DisksResponse> Disks(Empty request, ServerCallContext context) =>
        Task.FromResult(new DisksResponse { Messages = { new Disks { Disks_ = { node.Disks } } } });
}
