using System.Globalization;
using System.Net;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Formats;

/// <summary>Text formats for versions, paths, images, ports and hardware identifiers.</summary>
internal static class MiscFormats
{
    private const string WholeDisk = "this is a partition; name the whole disk";

    /// <summary>domain:bus:device.function in hexadecimal, as LinkStatus has it (busPath).</summary>
    public static TextFormat Pci { get; } =
        new(
            "a PCI address",
            "domain:bus:device.function in lower-case hexadecimal, as Talos lists links (busPath)",
            @"^[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]$",
            "0000:81:00.0"
        )
        {
            Hint = text =>
                Pci!.IsValid($"0000:{text.ToLowerInvariant()}") ? "add the domain: 0000:"
                : Pci.IsValid(text.ToLowerInvariant()) ? $"write {text.ToLowerInvariant()}"
                : null,
        };

    public static TextFormat VariableName { get; } =
        new("a variable's name", "letters, digits and underscores, not beginning with a digit", $"^{Variable.NamePattern}$", "zone");

    public static TextFormat VariableValue { get; } =
        new("text, a number or a boolean", "one line; a file in variableFiles can have longer text", "^.*$", "fra") { IsSensitive = true };

    public static TextFormat Version { get; } =
        new(
            "a version",
            "a version with three numbers such as v1.13.9",
            @"^v?[0-9]{1,5}\.[0-9]{1,5}\.[0-9]{1,5}(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$",
            "v1.13.9"
        )
        {
            Accepts = text => ReleaseVersion.TryParse(text, out _),
            Hint = text => ReleaseVersion.TryParse(text + ".0", out _) ? $"add the patch release, such as {text}.0" : null,
        };

    public static TextFormat MaintenanceWindow { get; } =
        new(
            "a maintenance window",
            "days, hours and time zone, such as Sat,Sun 02:00-06:00 Europe/Berlin",
            "^[A-Za-z][^0-9]* [0-9].* [A-Za-z][A-Za-z0-9_+/-]*$",
            "Sat,Sun 02:00-06:00 Europe/Berlin"
        )
        {
            Accepts = text => Spec.MaintenanceWindow.Read(text) is not null,
            Hint = text => WindowText.Parse(text).Hint,
        };

    public static TextFormat Endpoint { get; } =
        new("an API endpoint", "https://host:port", @"^https://([0-9A-Za-z.-]+|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}$", "https://10.0.0.10:6443")
        {
            Accepts = text => TryEndpoint(text, out _),
            Hint = EndpointHint,
        };

    /// <summary>A path relative to cluster.yaml, or an absolute one.</summary>
    public static TextFormat Path { get; } =
        new("a path", "the path of a file, relative to cluster.yaml or absolute", "^[^ ].*$", "./patch.yaml")
        {
            Accepts = text =>
                !text.EndsWith('/')
                && !text.Contains("://", StringComparison.Ordinal)
                && text.Trim() == text
                && !Excerpt.IsYaml(text)
                && StartHint(text) is null,
            Hint = text =>
                Excerpt.IsYaml(text) ? "write it without the '|' and without quotes"
                : text.EndsWith('/') ? "use a file, not a directory"
                : text.Contains("://", StringComparison.Ordinal) ? "only local files are supported; download it first"
                : StartHint(text),
        };

    public static TextFormat Folder { get; } =
        new("a folder", "the path of a directory, relative to cluster.yaml or absolute", "^[^ ].*$", "./charts/cilium")
        {
            Accepts = text => !text.Contains("://", StringComparison.Ordinal) && text.Trim() == text && StartHint(text) is null,
            Hint = StartHint,
        };

    /// <summary>Either "generate" or the path of an existing machine config, such as one from talosctl.</summary>
    public static TextFormat BaseConfig { get; } =
        new("'generate' or a path", "generate, or the path of a machine config", Path.Pattern, "generate")
        {
            Accepts = Path.Accepts,
            Hint = Path.Hint,
        };

    public static TextFormat Image { get; } = CreateImageFormat("an image reference", "ghcr.io/siderolabs/installer:v1.13.9");

    public static TextFormat ValidatorImage { get; } = CreateImageFormat("a container image reference", "registry.example/agave:v4.5.0");

    private static TextFormat CreateImageFormat(string name, string example) =>
        new(
            name,
            $"registry/name with a tag or digest, such as {example}",
            @"^[a-z0-9][a-z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9._-]+)+("
                + @"(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?@sha256:[0-9a-f]{64}|:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})$",
            example
        )
        {
            Hint = text =>
                text.Contains("://", StringComparison.Ordinal) ? "without a scheme"
                : !text[(text.LastIndexOf('/') + 1)..].Contains(':', StringComparison.Ordinal) ? "add a tag (the default would be 'latest')"
                : null,
        };

    public static TextFormat Repository { get; } =
        new("a chart repository", "an http(s) URL", "^https?://[^ ]+$", "https://helm.cilium.io")
        {
            Accepts = text => Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Host.Length > 0 && uri.UserInfo.Length == 0,
            Hint = text =>
                text.StartsWith("oci://", StringComparison.Ordinal) ? "use the key 'oci'"
                : text.Contains('@', StringComparison.Ordinal)
                    ? "do not put passwords into the spec; download the chart and use the key 'archive'"
                : null,
        };

    public static TextFormat Oci { get; } =
        new(
            "an OCI reference",
            "oci://registry/path without a tag; set the tag with 'version'",
            @"^oci://[a-z0-9][a-z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9._-]+)+$",
            "oci://quay.io/cilium/charts/cilium"
        );

    public static TextFormat Archive { get; } =
        new("a chart archive", "the path of a .tgz file", @"^[^ ].*\.(tgz|tar\.gz)$", "./cilium-1.16.19.tgz")
        {
            Accepts = Path.Accepts,
            Hint = Path.Hint,
        };

    public static TextFormat Digest { get; } =
        new(
            "a digest",
            "sha256: and 64 hexadecimal digits in lower case",
            "^sha256:[0-9a-f]{64}$",
            "sha256:210d576a6dc04b7864af4b5d9a5af58860bbc03d19174ffeddbd29d01d1b59a9"
        )
        {
            Hint = text => text.Length == 64 && text.All(char.IsAsciiHexDigit) ? $"sha256:{text.ToLowerInvariant()}" : null,
        };

    public static TextFormat Device { get; } =
        new(
            "a disk",
            "a device such as /dev/nvme0n1, or a symlink in /dev/disk/by-id",
            "^/dev/[A-Za-z0-9][A-Za-z0-9/_.:@+=#-]*$",
            "/dev/nvme0n1"
        )
        {
            Accepts = text => !text.Contains("..", StringComparison.Ordinal) && !IsPartitionLink(text),
            Hint = text =>
            {
                if (IsPartitionLink(text))
                {
                    return WholeDisk;
                }

                var device = GuessDevice(text.TrimStart('/'));
                return Device!.IsValid(device) ? $"such as {device}" : null;
            },
        };

    /// <summary>
    /// Guesses the full path of a disk. Kernel device names have no dash, while udev symlinks begin with the bus and a dash.
    /// </summary>
    private static string GuessDevice(string text) =>
        text.Split('/', '-')[0] switch
        {
            "dev" => $"/{text}",
            "by" => $"/dev/disk/{text}",
            "pci" or "platform" => $"/dev/disk/by-path/{text}",
            "nvme" or "ata" or "scsi" or "wwn" or "virtio" or "usb" or "mmc" => $"/dev/disk/by-id/{text}",
            _ => $"/dev/{text}",
        };

    /// <summary>A disk symlink that stays the same after a reboot or a reformat.</summary>
    public static TextFormat DiskLink { get; } =
        new(
            "a stable name of a disk",
            "a symlink in /dev/disk/by-id or /dev/disk/by-path",
            "^/dev/disk/by-(id|path)/[A-Za-z0-9][A-Za-z0-9_.:@+=#-]*$",
            "/dev/disk/by-id/nvme-eui.0025388b710116a2"
        )
        {
            Accepts = text => !IsPartitionLink(text),
            Hint = text => IsPartitionLink(text) ? WholeDisk : "'talosctl get disks -o yaml' lists the symlinks of each disk",
        };

    /// <summary>A serial number or WWID as the machine reports it: any printable text without leading or trailing spaces.</summary>
    public static TextFormat Mark { get; } =
        new(
            "a serial number or WWID",
            "the text shown by the machine, at most 256 characters, without leading or trailing spaces",
            "^[^ ](.{0,254}[^ ])?$",
            "S4EVNX0R123456"
        );

    /// <summary>
    /// A volume name. Talos labels the partition u-NAME, and a label is limited to 36 characters. Kubernetes does not accept upper case.
    /// </summary>
    public static TextFormat Volume { get; } =
        new(
            "a volume name",
            "lower-case letters, digits and '-', at most 34 characters, no '-' at the ends",
            "^[a-z0-9]([-a-z0-9]{0,32}[a-z0-9])?$",
            "ledger"
        );

    public static TextFormat Fingerprint { get; } =
        new(
            "a fingerprint",
            "base64 of 32 bytes (44 characters), as shown on the node's console",
            "^[A-Za-z0-9+/]{43}=$",
            "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c="
        )
        {
            Accepts = text => Base64Text.ToBytes(text)?.Length == 32,
            Hint = text =>
                text.Length == 64 && text.All(char.IsAsciiHexDigit)
                    ? $"this is hexadecimal; in base64 it is {Convert.ToBase64String(Convert.FromHexString(text))}"
                    : null,
        };

    public static TextFormat Ports { get; } =
        new("a port or port range", "a port or first-last, each from 1 to 65535", "^[0-9]{1,5}(-[0-9]{1,5})?$", "8000-8002")
        {
            Accepts = text => TryPorts(text, out _),
            Hint = text =>
                LenientValueParser.FindPorts(text) is not { } ports ? null
                : ports.First > ports.Last ? $"write the lower port first: {ports.Last}-{ports.First}"
                : $"write {ports.Text}",
            ListHint = ends => ends is [var first, var last] && TryPorts($"{first}-{last}", out var ports) ? $"write {ports.Text}" : null,
        };

    /// <summary>Creates the format of a key whose ports have a fixed protocol, which may be written as in <c>8899/tcp</c>.</summary>
    public static TextFormat PortsOf(string protocol) =>
        new(Ports.Name, Ports.Expected, $"{Ports.Pattern[..^1]}(/({protocol}|{protocol.ToUpperInvariant()}))?$", Ports.Example)
        {
            Accepts = text => Ports.Accepts(text.Split('/')[0]),
            Normalize = text => text.Split('/')[0],
            Hint = Ports.Hint,
            ListHint = Ports.ListHint,
        };

    private static bool IsPartitionLink(string text) =>
        text.StartsWith("/dev/disk/by-part", StringComparison.Ordinal)
        || (
            text.StartsWith(DiskMark.Links, StringComparison.Ordinal)
            && text.TrimEnd("0123456789".ToCharArray()).EndsWith("-part", StringComparison.Ordinal)
        );

    public static bool TryPorts(string text, out PortRange ports)
    {
        var (first, last) = text.Split('-') switch
        {
            [var only] when TryPort(only, out var port) => (port, port),
            [var low, var high] when TryPort(low, out var a) && TryPort(high, out var b) => (a, b),
            _ => (0, -1),
        };
        ports = new PortRange(first, last);
        return first > 0 && first <= last;
    }

    public static bool TryEndpoint(string text, out Uri endpoint)
    {
        endpoint = null!;
        var colon = text.LastIndexOf(':');
        if (!text.StartsWith("https://", StringComparison.Ordinal) || colon < 8 || !TryPort(text[(colon + 1)..], out _))
        {
            return false;
        }

        var host = text[8..colon];
        var valid = host.StartsWith('[')
            ? host.EndsWith(']') && IpText.TryParse(host[1..^1], out _)
            : !host.Contains(':', StringComparison.Ordinal) && AddressFormats.Host.IsValid(host);
        return valid && Uri.TryCreate(text, UriKind.Absolute, out endpoint!);
    }

    /// <summary>
    /// Returns a hint if the path begins with something that Slipway does not expand or strip, such as a variable or a quote. Taken
    /// literally, such a path names a missing file, and a missing secrets file would make Slipway create a new cluster.
    /// </summary>
    private static string? StartHint(string path) =>
        path switch
        {
            ['$', ..] => "variables are not expanded; begin with ~/ for your home directory, or give the full path",
            ['~', not '/', ..] => "only ~/ is expanded; give the full path",
            [var first, ..] when ConfusableCharacter.Classify(first) is { Kind: ConfusableKind.Quote or ConfusableKind.Invisible } odd =>
                odd.Hint,
            _ => null,
        };

    private static string? EndpointHint(string text) =>
        text.StartsWith("http://", StringComparison.Ordinal) ? "the Kubernetes API supports only https"
        : TryEndpoint($"https://{text}", out _) ? $"write https://{text}"
        : TryEndpoint($"{text.TrimEnd('/')}:6443", out _) ? $"add the port, such as {text.TrimEnd('/')}:6443"
        : TryEndpoint($"https://{text}:6443", out _) ? $"write https://{text}:6443"
        : TryEndpoint(text.TrimEnd('/'), out _) ? "without a path"
        : null;

    private static bool TryPort(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is >= 1 and <= 65535;
}

internal static class SolanaFormats
{
    /// <summary>
    /// The URL of a Solana RPC. Plain HTTP is allowed only on loopback, because anyone on the network path could forge the stakes.
    /// </summary>
    public static TextFormat Rpc { get; } =
        new(
            "the URL of a Solana RPC",
            "https://host, or http://127.0.0.1:8899 for the validator on each node",
            @"^(https?://|\$\{)[^ ]+$",
            "https://api.mainnet-beta.solana.com"
        )
        {
            IsSensitive = true,
            Accepts = text => VariableReference.MayBeIn(text) || IsRpcUrl(text),
            Hint = text =>
                !Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme != "http" ? null
                : url.Host == "localhost" ? "write 127.0.0.1"
                : "use https; responses over http could be tampered with",
        };

    public static bool IsRpcUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url.UserInfo.Length == 0
        && url.Fragment.Length == 0
        && (url.Scheme == "https" || (url.Scheme == "http" && IsLoopback(url)));

    private static bool IsLoopback(Uri url) =>
        IPAddress.TryParse(url.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address);
}
