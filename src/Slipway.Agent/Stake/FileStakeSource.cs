using System.Text.Json;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;

namespace Slipway.Agent.Stake;

/// <summary>
/// Reads stake by address from an operator-provided file, for nodes that cannot reach an RPC. The data is unverified: it provides no ports,
/// and an unlisted address may belong to a new node.
/// </summary>
internal sealed class FileStakeSource(StakeConfig config) : IStakeSource
{
    public Task<StakeTable> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lamports = JsonSerializer.Deserialize(
                BoundedFile.Read(config.File!, StakeCache.LargestFile),
                AgentJson.Default.DictionaryStringUInt64
            );
            var table = new StakeTable
            {
                TakenAt = File.GetLastWriteTimeUtc(config.File!),
                Source = config.Source,
                Stakes = StakeTable.Parse(lamports ?? []),
            };
            return Task.FromResult(table.Staked > 0 ? table : throw new StakeException("no node in the file has stake"));
        }
        catch (JsonException problem)
        {
            throw new StakeException(
                $"{config.File}:{problem.LineNumber + 1}:{problem.BytePositionInLine + 1}: expected one object with the stake in "
                    + "lamports by address, each address once, such as {\"192.0.2.1\": 5000000000}"
            );
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or FormatException or StakeException)
        {
            throw new StakeException($"{config.File}: {problem.Message.TrimEnd('.')}");
        }
    }
}
