using System.Text;
using Slipway.Cli.Serving;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class ProgramCheckTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly byte[] _binary = File.ReadAllBytes("/bin/true");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("#!/bin/bash -euo pipefail\n", "several words")]
    [InlineData("exit 1\n", "does not begin with #!")]
    [InlineData("\n#!/bin/sh\n", "does not begin with #!")]
    [InlineData("\uFEFF#!/bin/sh\n", "byte order mark")]
    [InlineData("#!/bin/sh\r\n", "CRLF")]
    [InlineData("#!/usr/bin/env sh\r\n", "CRLF")]
    [InlineData("#! \n", "names no interpreter")]
    [InlineData("#!/bin/absent -e\n", "/bin/absent, which is missing")]
    [InlineData("#!/bin\n", "not executable")]
    [InlineData("#!/usr/bin/env\n", "names no interpreter")]
    [InlineData("#!/usr/bin/env absent\n", "absent, which is not in the PATH")]
    [InlineData("#!/usr/bin/env -S A=b absent -e\n", "absent, which is not in the PATH")]
    [InlineData("#!/usr/bin/env sh -e\n", "several words")]
    [InlineData("#!/usr/bin/env fence\n", "limit of nested script interpreters")]
    public void A_script_that_cannot_start_is_told_why(string script, string reason) =>
        Assert.Contains(reason, Check(Encoding.UTF8.GetBytes(script)), StringComparison.Ordinal);

    [Theory]
    [InlineData("#!/bin/sh")]
    [InlineData("#! \t/bin/sh -eu \necho '\r'\n")]
    [InlineData("#!/usr/bin/env  sh \n")]
    [InlineData("#!/usr/bin/env /bin/sh\n")]
    [InlineData("#!/usr/bin/env -S A=b sh -e\n")]
    [InlineData("#!/usr/bin/env -S -u A sh\n")]
    [InlineData("#!/usr/bin/env -S PATH=/opt/bin elsewhere\n")]
    public void A_script_that_may_start_is_accepted(string script) => Assert.Null(Check(Encoding.UTF8.GetBytes(script)));

    [Fact]
    public void A_binary_must_be_whole()
    {
        Assert.Null(Check(_binary));
        Assert.All([4, 60, 100, _binary.Length / 2], length => Assert.Equal("is not a complete program", Check(_binary[..length])));
    }

    [Fact]
    public void A_binary_must_be_of_this_architecture()
    {
        _binary[18] = 243; // EM_RISCV

        Assert.Contains("another architecture", Check(_binary), StringComparison.Ordinal);
    }

    [Fact]
    public void A_binary_needs_its_loader()
    {
        "/no-"u8.CopyTo(_binary.AsSpan(_binary.AsSpan().IndexOf("/ld-"u8)));

        Assert.Contains("needs the loader", Check(_binary), StringComparison.Ordinal);
    }

    private string? Check(byte[] content)
    {
        var path = Path.Combine(_folder.Path, "fence");
        File.WriteAllBytes(path, content);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return new ProgramCheck($"{_folder.Path}:/bin").FindProblem(path)?.Cause;
    }
}
