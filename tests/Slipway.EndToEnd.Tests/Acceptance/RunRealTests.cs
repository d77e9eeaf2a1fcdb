using System.Text.RegularExpressions;
using Slipway.Kubernetes;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Acceptance;

/// <summary>Runs './run real' in namespaces that have only loopback, and a made-up KVM, CPU and memory. No machine is started.</summary>
[Trait("Needs", "namespaces")]
[Trait("Needs", "ip")]
public sealed class RunRealTests : IDisposable
{
    private const string Computer = """
        ip link set lo up
        mount -t tmpfs none /dev
        mknod /dev/null c 1 3
        mknod /dev/kvm c 1 3
        ln -s /proc/self/fd /dev/fd
        echo 'MemAvailable: 16000000 kB' >meminfo
        echo 'flags: avx2 sha_ni' >cpuinfo
        mount --bind meminfo /proc/meminfo
        mount --bind cpuinfo /proc/cpuinfo
        export HOME=$PWD PATH=$PWD:$PATH SLIPWAY=slipway SLIPWAY_TALOSCTL=talosctl SLIPWAY_HELM=helm
        touch calls
        """;

    /// <summary>Listens before it returns, then records and refuses one request. talosctl takes no factory at ADDRESS:PORT.</summary>
    private const string Factory = """
        perl -MIO::Socket::INET -e '
          $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:80", Listen => 1) or die;
          exit if fork;
          $| = 1;
          $client = $server->accept;
          while (<$client>) { print; last if /^\r$/ }
          print $client "HTTP/1.0 404 Not Found\r\n\r\n"' >calls
        """;

    private readonly TemporaryFolder _folder = new();

    public RunRealTests()
    {
        Executables.Copy(Path.Combine(AppContext.BaseDirectory, "checkout"), _folder.Path);
        Array.ForEach(["docker", "qemu-system-x86_64", "iptables", "sleep"], name => Write(name, ""));
        Write("helm", "echo v4.2.0");
        Write("slipway", """echo $1 >>~/calls; printf '"fingerprint": "%s"\n' a b c""");
        Write(
            "talosctl",
            """
            [ $1 = cluster ] || exec echo v1.12.6
            echo $2 >>~/calls
            if [ $2 = create ]; then mkdir -p "$5/$7" && touch "$5/$7/console.log"; else rm -r "$4/$6"; fi
            """
        );
    }

    private string[] Calls => File.ReadAllLines(_folder.At("calls"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("id", "echo 1000", "KVM root memory CPU")]
    [InlineData("docker", "exit 1", "KVM memory docker CPU")]
    public async Task Everything_that_lacks_is_named_first(string program, string script, string lacks)
    {
        Write(program, script);

        var run = await RunAsync("rm /dev/kvm; echo 'MemAvailable: 9000000 kB' >meminfo; echo 'flags: avx2' >cpuinfo; ./run real");

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(lacks.Split(' '), Regex.Matches(run.Error, @"(?<=\n  )\w+").Select(match => match.Value));
        Assert.Empty(Calls);
    }

    [Fact]
    [Trait("Needs", "talosctl")]
    [Trait("Needs", "perl")]
    public async Task The_real_talosctl_accepts_the_command_line_and_asks_for_the_ISO()
    {
        var talosctl = ToolLocator.Find("talosctl", "SLIPWAY_TALOSCTL", Environment.GetEnvironmentVariable, AppContext.BaseDirectory);

        var run = await RunAsync($"{Factory}\nSLIPWAY_TALOSCTL='{talosctl}' SLIPWAY_ISO_FACTORY=http://127.0.0.1 ./run real");

        Assert.Contains("talosctl could not make the machines", run.Error, StringComparison.Ordinal);
        Assert.Matches(@"^(HEAD|GET) /image/\w{64}/v1\.13\.9/metal-\w+\.iso ", Calls.FirstOrDefault(run.Error));
    }

    [Theory]
    [InlineData(0, "", "10.55.0.2-4")]
    [InlineData(1, "--cilium 1.16", "10.55.0.2-4 --cilium 1.16")]
    public async Task The_machines_are_removed_after_any_result_and_their_consoles_are_kept(int result, string flags, string passed)
    {
        Write("tests/acceptance.sh", $"shift 3; echo \"$*\" >>~/calls; exit {result}");

        Write("iptables", "echo $3 >>~/rules");

        var run = await RunAsync($"./run real {flags}");

        Assert.True(run.ExitCode == result, run.Error);
        Assert.Equal(["create", "discover", "discover", passed, "destroy"], Calls);
        Assert.Equal("-I\n-D\n", await File.ReadAllTextAsync(_folder.At("rules"), TestContext.Current.CancellationToken));
        Assert.Single(Directory.GetFiles(_folder.At("artifacts"), "console.log", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_machines_of_another_run_are_left_alone()
    {
        var run = await RunAsync("mkdir -p .talos/clusters/slipway; ./run real");

        Assert.Contains("holds the machines of another run", run.Error, StringComparison.Ordinal);
        Assert.Empty(Calls);
    }

    [Fact]
    public async Task A_signal_to_the_acceptance_script_ends_its_step()
    {
        Write("slipway", "trap 'echo ended >~/ends; exit' TERM; /bin/sleep 600 & echo >~/starts; wait");

        var run = await RunAsync("mkfifo starts ends; tests/acceptance.sh 127.0.0.1 & cat starts; kill $!; cat ends >calls; wait $!");

        Assert.Equal(130, run.ExitCode);
        Assert.Equal(["ended"], Calls);
    }

    private void Write(string name, string script) => Executables.Write(_folder.At(name), $"#!/bin/sh\n{script}\n");

    private Task<SlipwayProcess> RunAsync(string script) =>
        SlipwayProcess.RunAsync(
            new() { Program = "unshare", Folder = _folder.Path },
            ["--net", "--pid", "--fork", "--mount-proc", "sh", "-ec", $"{Computer}\n{script}"]
        );
}
