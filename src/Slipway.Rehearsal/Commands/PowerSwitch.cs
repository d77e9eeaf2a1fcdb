using System.Net.Sockets;
using System.Text;
using Slipway.Cli.Input;
using Slipway.Core.Files;

namespace Slipway.Rehearsal.Commands;

/// <summary>Lets another process switch on a machine of a running rehearsal. A file in the rehearsal's folder names the socket.</summary>
internal static class PowerSwitch
{
    public const string Option = "--power-on";

    private const string SocketFile = ".power-switch";

    private const string Done = "ok";

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    /// <summary>Starts listening before it returns its task, and serves requests until cancelled.</summary>
    public static async Task ServeAsync(RehearsalHost host, string folder, CancellationToken cancellationToken)
    {
        var id = Guid.NewGuid().ToString("N");
        using var listener = CreateSocket();
        listener.Bind(ToEndPoint(id));
        listener.Listen();
        SecretFiles.Replace(Path.Combine(folder, SocketFile), new(id));
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                using var client = await listener.AcceptAsync(cancellationToken);
                var problem = host.SwitchOn(await ReceiveAsync(client, cancellationToken));
                await client.SendAsync(Encoding.UTF8.GetBytes(problem ?? Done), cancellationToken);
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                // A client that disconnects must not end the rehearsal.
            }
        }
    }

    public static async Task PressAsync(string folder, string machine, CancellationToken cancellationToken)
    {
        string answer;
        try
        {
            using var socket = CreateSocket();
            await socket.ConnectAsync(ToEndPoint(RegularFile.ReadText(Path.Combine(folder, SocketFile), most: 32)), cancellationToken);
            await socket.SendAsync(Encoding.UTF8.GetBytes(machine), cancellationToken);
            answer = await ReceiveAsync(socket, cancellationToken);
        }
        catch (Exception error)
            when (error is SocketException or IOException or UnauthorizedAccessException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            throw TextFiles.Bad(Option, $"no rehearsal responds in {folder}", null, "name the directory of a running rehearsal with --dir");
        }

        if (answer != Done)
        {
            throw TextFiles.Bad(Option, answer, null);
        }
    }

    private static async Task<string> ReceiveAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_timeout);
        var buffer = new byte[4096];
        return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, limit.Token));
    }

    private static Socket CreateSocket() => new(AddressFamily.Unix, SocketType.Seqpacket, ProtocolType.Unspecified);

    // Use an abstract socket name, because the folder's path may exceed the 108-byte limit of a socket path.
    private static UnixDomainSocketEndPoint ToEndPoint(string id) => new($"\0slipway-rehearsal-{id}");
}
