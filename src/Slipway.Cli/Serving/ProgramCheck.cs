using System.Runtime.InteropServices;
using System.Text;
using Slipway.Core.Failures;
using Slipway.Core.Files;

namespace Slipway.Cli.Serving;

/// <summary>Checks whether a program can start, without running it. Follows Linux's fs/binfmt_script.c and fs/binfmt_elf.c.</summary>
/// <param name="searchPath">The PATH that the program will get.</param>
internal sealed partial class ProgramCheck(string? searchPath)
{
    /// <summary>The kernel reads this many bytes to choose a format (BINPRM_BUF_SIZE).</summary>
    private const int HeadLength = 256;

    /// <summary>The maximum depth of scripts whose interpreter is itself a script.</summary>
    private const int MaxScripts = 5;

    private const string FirstLineHint = "begin the script with a line such as #!/bin/sh";

    private static readonly char[] s_blanks = [' ', '\t'];

    private static readonly Advice s_damaged = new("is not a complete program", "copy or build the program again");

    public static bool IsExecutable(string path)
    {
        const int Execute = 1; // X_OK
        return File.Exists(path) && Access(path, Execute) == 0;
    }

    /// <returns>The problem that would prevent the program from starting, or null if none is found.</returns>
    public Advice? FindProblem(string path, int depth = 0)
    {
        try
        {
            using var file = new BinaryReader(RegularFile.Open(path));
            return file.ReadBytes(HeadLength) switch
            {
                [] => new("is empty", "write the script into it"),
                [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] => new("begins with a byte order mark", "save it as UTF-8 without a BOM"),
                [(byte)'#', (byte)'!', ..] when depth == MaxScripts => new(
                    "exceeds the limit of nested script interpreters",
                    FirstLineHint
                ),
                [(byte)'#', (byte)'!', ..] head => CheckScript(head, depth),
                [0x7F, (byte)'E', (byte)'L', (byte)'F', ..] when OperatingSystem.IsLinux() => CheckElf(file),
                [0xCF, 0xFA, 0xED, 0xFE, ..] or [0xCA, 0xFE, 0xBA, 0xBE, ..] when OperatingSystem.IsMacOS() => null,
                _ => new("does not begin with #! and is not a program for this system", FirstLineHint),
            };
        }
        catch (EndOfStreamException)
        {
            return s_damaged;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new($"cannot be read: {error.Message}", "let this user read it, or call it from a script");
        }
    }

    private Advice? CheckScript(byte[] head, int depth)
    {
        var end = head.AsSpan().IndexOfAny((byte)'\n', (byte)0);
        var line = Encoding.UTF8.GetString(end < 0 ? head : head[..end])[2..].Trim(s_blanks);
        if (line.Contains('\r', StringComparison.Ordinal))
        {
            return new("has Windows line endings (CRLF)", "save it with LF line endings, for example by dos2unix");
        }

        if (line.Split(s_blanks)[0] is not { Length: > 0 } interpreter)
        {
            return new("names no interpreter after #!", FirstLineHint);
        }

        var argument = line[interpreter.Length..].Trim(s_blanks);
        if (
            Path.GetFileName(interpreter) is "sh" or "bash" or "dash"
            && argument.AsSpan().ContainsAny(s_blanks)
            && OperatingSystem.IsLinux()
        )
        {
            return new("gives its shell several words, which Linux passes as one", "move the options into a line that begins with 'set'");
        }

        return CheckInterpreter(interpreter, depth) ?? (Path.GetFileName(interpreter) == "env" ? CheckEnv(argument, depth) : null);
    }

    private Advice? CheckInterpreter(string path, int depth)
    {
        if (!IsExecutable(path))
        {
            return new($"needs the interpreter {path}, which is missing or not executable", "install it, or correct the line with #!");
        }

        return FindProblem(path, depth + 1) is { } problem
            ? problem with
            {
                Cause = $"needs the interpreter {path}, which {problem.Cause}",
            }
            : null;
    }

    /// <summary>Checks the interpreter that env would start. Linux passes env the rest of the line as one argument.</summary>
    private Advice? CheckEnv(string argument, int depth)
    {
        var asksToSplit = argument.StartsWith("-S", StringComparison.Ordinal);
        var words = argument[(asksToSplit ? 2 : 0)..].Split(s_blanks, StringSplitOptions.RemoveEmptyEntries);
        if (words is [not ['-', ..] or "-i", _, ..] && !asksToSplit && OperatingSystem.IsLinux())
        {
            return new("gives env several words, which Linux passes as one", "write '#!/usr/bin/env -S' before them");
        }

        return words.FirstOrDefault(word => !IsPlainVariable(word)) switch
        {
            null => new("names no interpreter after env", FirstLineHint),

            // The effect of env's options, quoting or a new PATH cannot be predicted here, so report no problem.
            var word when word.StartsWith('-') || word.AsSpan().ContainsAny("=$'\"\\") => null,
            var path when path.Contains('/', StringComparison.Ordinal) => CheckInterpreter(path, depth),
            var name when FindInPath(name) is { } path => CheckInterpreter(path, depth),
            var name => new($"needs the interpreter {name}, which is not in the PATH", "install it, or write its full path after #!"),
        };

        static bool IsPlainVariable(string word) =>
            word.Split('=', 2) is [not ("PATH" or ['-', ..]), var value] && !value.AsSpan().ContainsAny("'\"\\");
    }

    private string? FindInPath(string name) =>
        (searchPath ?? "/bin:/usr/bin").Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(IsExecutable);

    /// <summary>Checks the header of a binary. The offsets are those of elf(5).</summary>
    private static Advice? CheckElf(BinaryReader file)
    {
        var own = RuntimeInformation.ProcessArchitecture;
        var type = Seek(file, 16).ReadUInt16();
        var machine = file.ReadUInt16();
        if ((own, machine) is not ((Architecture.X64, 62) or (Architecture.Arm64, 183))) // EM_X86_64, EM_AARCH64
        {
            // The program might still run, but a container cannot detect whether its kernel has an emulator or 32-bit support.
            return new($"is built for another architecture than {own}", "use another build; if this one does run, call it from a script");
        }

        return type is 2 or 3 ? CheckSegments(file) : s_damaged; // ET_EXEC, ET_DYN
    }

    private static Advice? CheckSegments(BinaryReader file)
    {
        const int EntryLength = 56,
            Load = 1,
            Interpreter = 3;
        var table = Seek(file, 32).ReadInt64();
        var count = Seek(file, 56).ReadUInt16();
        foreach (var entry in Enumerable.Range(0, count).Select(index => table + (index * EntryLength)))
        {
            var type = Seek(file, entry).ReadUInt32();
            var start = Seek(file, entry + 8).ReadInt64();
            var length = Seek(file, entry + 32).ReadInt64();
            if (type == Load && length > 0 && start + length > file.BaseStream.Length)
            {
                return s_damaged;
            }

            var loader = type == Interpreter ? ReadPath(start) : null;
            if (loader is not null && !IsExecutable(loader))
            {
                return new($"needs the loader {loader}, which is missing", "use a static build, or one for this system's C library");
            }
        }

        return count == 0 ? s_damaged : null;

        string ReadPath(long start) => Encoding.UTF8.GetString(Seek(file, start).ReadBytes(4096)).Split('\0')[0];
    }

    private static BinaryReader Seek(BinaryReader file, long offset)
    {
        file.BaseStream.Position = offset >= 0 && offset < file.BaseStream.Length ? offset : throw new EndOfStreamException();
        return file;
    }

    /// <summary>Calls access(2), which also considers what the file mode does not show: the user's groups and noexec mounts.</summary>
    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
