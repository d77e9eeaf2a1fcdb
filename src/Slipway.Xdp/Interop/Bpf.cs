using System.Runtime.InteropServices;
using System.Text;
using Slipway.Xdp.Failures;

namespace Slipway.Xdp.Interop;

/// <summary>Wraps bpf(2), with one method per command. Methods named Try* return the errno; all others throw.</summary>
internal static unsafe partial class Bpf
{
    // The system call number of bpf(2), from linux/unistd.h, on the two architectures that Talos runs on.
    private static readonly nint s_callNumber = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 321,
        Architecture.Arm64 => 280,
        var other => throw new PlatformNotSupportedException($"bpf(2) has no known number on {other}"),
    };

    /// <summary>Pins <paramref name="handle"/> under a path of bpffs; EEXIST when the name is taken.</summary>
    public static int TryPin(FileDescriptor handle, string path)
    {
        fixed (byte* name = Utf8(path))
        {
            var attributes = new BpfAttributes.PinnedObject { Path = (ulong)name, Fd = (uint)handle.Fd };
            return TryCall(BpfCommand.ObjectPin, &attributes, sizeof(BpfAttributes.PinnedObject), out _);
        }
    }

    /// <summary>Opens the object pinned at <paramref name="path"/>, or returns null if there is none.</summary>
    public static FileDescriptor? OpenPin(string path)
    {
        fixed (byte* name = Utf8(path))
        {
            var attributes = new BpfAttributes.PinnedObject { Path = (ulong)name };
            return TryCall(BpfCommand.ObjectGet, &attributes, sizeof(BpfAttributes.PinnedObject), out var fd) switch
            {
                0 => new FileDescriptor(fd),
                Errno.NoEntry => null,
                var errno => throw XdpException.FromErrno(errno, $"opening {path}"),
            };
        }
    }

    /// <summary>Opens a BPF object by id. Returns null if it is gone or is still being created.</summary>
    private static FileDescriptor? OpenById(BpfCommand command, uint id, string what)
    {
        const int MaxWaits = 100;
        var attributes = new BpfAttributes.ById { StartOrId = id };
        for (var waits = 0; ; waits++)
        {
            switch (TryCall(command, &attributes, sizeof(BpfAttributes.ById), out var fd))
            {
                case 0:
                    return new FileDescriptor(fd);
                // EAGAIN means that some process is still creating the link. Its program may already be in the slot, so wait for it.
                case Errno.Again when waits < MaxWaits:
                    Thread.Sleep(1);
                    break;
                case Errno.NoEntry or Errno.Again:
                    return null;
                case var errno:
                    throw XdpException.FromErrno(errno, $"opening {what} {id}");
            }
        }
    }

    private static void ReadInfo(FileDescriptor handle, void* info, int size, string what)
    {
        var attributes = new BpfAttributes.InfoByFd
        {
            Fd = (uint)handle.Fd,
            Length = (uint)size,
            Info = (ulong)info,
        };
        Check(TryCall(BpfCommand.InfoByFd, &attributes, sizeof(BpfAttributes.InfoByFd), out _), $"reading what {what} is");
    }

    private static int TryCall(BpfCommand command, void* attributes, int size, out int result)
    {
        nint returned;
        int errno;
        do
        {
            returned = Libc.Syscall(s_callNumber, (nint)command, (nint)attributes, size);
            errno = returned < 0 ? Marshal.GetLastPInvokeError() : 0;
        } while (errno == Errno.Interrupted);

        result = (int)returned;
        return errno;
    }

    private static void Check(int errno, string what)
    {
        if (errno != 0)
        {
            throw XdpException.FromErrno(errno, what);
        }
    }

    private static byte[] Utf8(string text) => [.. Encoding.UTF8.GetBytes(text), 0];

    /// <summary>Decodes a BPF object name, which has up to 15 bytes and a terminating zero.</summary>
    private static string NameOf(byte* bytes)
    {
        var name = new ReadOnlySpan<byte>(bytes, 16);
        var end = name.IndexOf((byte)0);
        return Encoding.ASCII.GetString(end < 0 ? name : name[..end]);
    }
}
