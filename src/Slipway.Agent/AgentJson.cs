using System.Text.Json.Serialization;
using Slipway.Agent.Commands;
using Slipway.Agent.Stake;

namespace Slipway.Agent;

/// <summary>Source-generated serializers for the agent's JSON documents, except its configuration and status.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowDuplicateProperties = false,
    MaxDepth = 32
)]
[JsonSerializable(typeof(RpcAnswer<NodeIdentity>))]
[JsonSerializable(typeof(RpcAnswer<VoteAccounts>))]
[JsonSerializable(typeof(RpcAnswer<RpcList<ClusterNode>>))]
[JsonSerializable(typeof(CachedStake))]
[JsonSerializable(typeof(Explanation))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class AgentJson : JsonSerializerContext;
