using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Metrics;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Status;

namespace Slipway.Integration.Tests.Agent.Metrics;

public sealed class AgentMetricsTests
{
    [Fact]
    public void A_cell_of_the_program_is_a_sample_with_its_words()
    {
        var text = AgentMetrics.Render(Samples.Full);

        Assert.Contains(
            "\nslipway_xdp_packets_total{role=\"serve-repair\",group=\"unknown\",verdict=\"would-drop\",reason=\"repair-tag\"} 7\n",
            text,
            StringComparison.Ordinal
        );
        Assert.Contains("owner=\"a \\\"quoted\\\\ name\\\"\\n\"", text, StringComparison.Ordinal);
        Assert.Contains("\nslipway_xdp_mode{mode=\"observe\"} 1\n", text, StringComparison.Ordinal);
        Assert.Contains("\nslipway_xdp_mode{mode=\"enforce\"} 0\n", text, StringComparison.Ordinal);
        Assert.Contains("\nslipway_xdp_stake_age_seconds 12.5\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("this node is not in the stake table", 0)]
    public void The_guard_is_ready_whether_or_not_stake_has_priority(string? stale, int priority)
    {
        var status = Samples.Full with
        {
            Guard = new GuardStatus { Armed = false },
            Stake = Samples.Full.Stake! with { Stale = stale },
        };

        var text = AgentMetrics.Render(status);

        Assert.Contains("\nslipway_xdp_guard_ready 1\n", text, StringComparison.Ordinal);
        Assert.Contains($"\nslipway_xdp_stake_priority {priority}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "promtool")]
    public async Task Promtool_accepts_every_family()
    {
        var tool = Environment
            .GetEnvironmentVariable("PATH")!
            .Split(':')
            .Select(folder => Path.Combine(folder, "promtool"))
            .FirstOrDefault(File.Exists);
        Assert.True(tool is not null, "this test needs promtool (package prometheus) in PATH");
        using var process = Process.Start(
            new ProcessStartInfo(tool, ["check", "metrics"])
            {
                RedirectStandardInput = true,
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            }
        )!;
        await process.StandardInput.WriteAsync(AgentMetrics.Render(Samples.Full));
        process.StandardInput.Close();

        var said =
            await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken)
            + await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal((0, ""), (process.ExitCode, said));
    }

    [Fact]
    public void A_status_is_read_back_as_it_was_written()
    {
        var read = StatusJson.ReadStatus(StatusJson.Write(Samples.Full))!;

        Assert.Equal(Samples.Full.Counters, read.Counters);
        Assert.Equal(Samples.Full.Interfaces, read.Interfaces);
        Assert.Equal((Samples.Full.Stake, Samples.Full.Tables, Samples.Full.Audit), (read.Stake, read.Tables, read.Audit));
        Assert.Null(StatusJson.ReadStatus("{}"u8.ToArray()));
        Assert.Null(StatusJson.ReadStatus(StatusJson.Write(Samples.Full with { Schema = 2 })));
    }

    [Theory]
    [InlineData("schema", null, false)]
    [InlineData("version", null, false)]
    [InlineData("version", "null", false)]
    [InlineData("config", "null", false)]
    [InlineData("mode", "\"Other\"", false)]
    [InlineData("everySeconds", "\"5\"", false)]
    [InlineData("counters", "[{}]", false)]
    [InlineData("counters", null, true)]
    [InlineData("counters", "[null]", true)]
    [InlineData("newField", "1", true)]
    public void A_damaged_status_is_refused_or_read_without_nulls(string key, string? value, bool isRead)
    {
        var json = JsonNode.Parse(StatusJson.Write(Samples.Full with { Counters = [] }))!.AsObject();
        json.Remove(key);
        if (value is not null)
        {
            json[key] = JsonNode.Parse(value);
        }

        var read = StatusJson.ReadStatus(Encoding.UTF8.GetBytes(json.ToJsonString()));

        Assert.Equal(isRead ? 0 : null, read?.Counters.Count);
    }

    [Fact]
    public void Tables_without_a_schema_are_refused()
    {
        var json = JsonNode.Parse(StatusJson.Write(Samples.Tables))!.AsObject();
        json.Remove("schema");

        Assert.Null(StatusJson.ReadTables(Encoding.UTF8.GetBytes(json.ToJsonString())));
    }

    [Fact]
    public void Status_and_tables_are_written_as_the_serializer_would_and_read_as_it_would()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            Converters = { new JsonStringEnumConverter() },
        };

        Assert.Equal(JsonSerializer.Serialize(Samples.Full, options), Encoding.UTF8.GetString(StatusJson.Write(Samples.Full)));
        Assert.Equal(JsonSerializer.Serialize(Samples.Tables, options), Encoding.UTF8.GetString(StatusJson.Write(Samples.Tables)));
        Assert.Equal(
            JsonSerializer.Serialize(Samples.Full, options),
            JsonSerializer.Serialize(StatusJson.ReadStatus(StatusJson.Write(Samples.Full)), options)
        );
        Assert.Equal(
            JsonSerializer.Serialize(Samples.Tables, options),
            JsonSerializer.Serialize(StatusJson.ReadTables(StatusJson.Write(Samples.Tables)), options)
        );
    }

    [Theory]
    [InlineData("GET /metrics HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n", "the metrics")]
    [InlineData("HEAD /metrics HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK\r\n", "")]
    [InlineData("GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 404 Not Found\r\n", "there is only /metrics\n")]
    [InlineData("POST /metrics HTTP/1.1\r\n\r\n", "HTTP/1.1 405 Method Not Allowed\r\n", "only GET is answered\n")]
    [InlineData("\r\n\r\n", "HTTP/1.1 405 Method Not Allowed\r\n", "only GET is answered\n")]
    public async Task The_server_answers_one_path(string request, string status, string body)
    {
        await using var server = new MetricsServer(
            new MetricsConfig { Listen = new IPEndPoint(IPAddress.Loopback, 0) },
            () => "the metrics",
            new FakeTimeProvider()
        );

        var answer = await RequestAsync(
            new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
            server.EndPoint,
            request
        );

        Assert.StartsWith(status, answer, StringComparison.Ordinal);
        Assert.Equal(body, answer[(answer.IndexOf("\r\n\r\n", StringComparison.Ordinal) + 4)..]);
    }

    [Fact]
    public async Task Connections_that_say_nothing_keep_nobody_out()
    {
        // The clock stands still, so none of them times out.
        await using var server = new MetricsServer(
            new MetricsConfig { Listen = new IPEndPoint(IPAddress.Loopback, 0) },
            () => "the metrics",
            new FakeTimeProvider()
        );
        var idle = Enumerable
            .Range(0, 40)
            .Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
            .ToList();
        foreach (var socket in idle)
        {
            await socket.ConnectAsync(server.EndPoint, TestContext.Current.CancellationToken);
        }

        var answer = await RequestAsync(
                new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
                server.EndPoint,
                "GET /metrics HTTP/1.1\r\n\r\n"
            )
            .WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);

        Assert.EndsWith("the metrics", answer, StringComparison.Ordinal);
        idle.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task A_unix_socket_is_taken_over_from_a_killed_agent_and_gone_in_the_end()
    {
        var path = Path.Combine(Directory.CreateTempSubdirectory("slipway-metrics").FullName, "deep", "m.sock");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, "left behind", TestContext.Current.CancellationToken);

        await using (new MetricsServer(new MetricsConfig { Socket = path, Listen = null }, () => "m", new FakeTimeProvider()))
        {
            var answer = await RequestAsync(
                new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
                new UnixDomainSocketEndPoint(path),
                "GET /metrics HTTP/1.1\r\n\r\n"
            );
            Assert.EndsWith("\r\n\r\nm", answer, StringComparison.Ordinal);
        }

        Assert.False(File.Exists(path));
    }

    [Theory]
    [InlineData("1e999")]
    [InlineData("-1e999")]
    [InlineData("1e308")]
    [InlineData("true")]
    public void A_status_with_an_impossible_number_is_unreadable(string number)
    {
        var json = JsonNode.Parse(StatusJson.Write(Samples.Full))!;
        var other = json.DeepClone();
        json["heartbeatAgeSeconds"] = JsonNode.Parse(number);
        other["interfaces"]![0]!["rxBitsPerSecond"] = JsonNode.Parse(number);

        Assert.Null(StatusJson.ReadStatus(Encoding.UTF8.GetBytes(json.ToJsonString())));
        Assert.Null(StatusJson.ReadStatus(Encoding.UTF8.GetBytes(other.ToJsonString())));
    }

    private static async Task<string> RequestAsync(Socket socket, EndPoint to, string request)
    {
        using (socket)
        {
            await socket.ConnectAsync(to, TestContext.Current.CancellationToken);
            await socket.SendAsync(Encoding.ASCII.GetBytes(request), TestContext.Current.CancellationToken);
            var buffer = new byte[4096];
            var held = 0;
            int read;
            while ((read = await socket.ReceiveAsync(buffer.AsMemory(held), TestContext.Current.CancellationToken)) > 0)
            {
                held += read;
            }

            return Encoding.UTF8.GetString(buffer, 0, held);
        }
    }
}
