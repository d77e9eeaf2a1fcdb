namespace Slipway.Core.Observing;

/// <summary>Where a deployed validator listens. It keeps its arguments until it restarts, whatever the spec says by then.</summary>
/// <param name="Peers">The UDP ports at which other validators reach it.</param>
/// <param name="OpenRpc">
/// The RPC port if the RPC listens on an address other than loopback; otherwise null. It is also null for an RPC that the validator
/// announces publicly.
/// </param>
/// <param name="CheckedRpc">
/// The RPC port if the validator announces it. Agave then exits at its start unless an entrypoint reaches this port and the next one
/// (validator/src/bootstrap.rs).
/// </param>
internal sealed record ValidatorPorts(string Node, IReadOnlyList<PortRange> Peers, int? OpenRpc, int? CheckedRpc = null);
